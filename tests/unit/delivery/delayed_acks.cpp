// The acknowledgements that a reliable layer postpones.

#include "protocols/delivery/reliable/detail/delayed_acks.hpp"

#include <doctest/doctest.h>

#include <array>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

/// Agent 0 in a group of 4, with one slot for each sender.
struct DelayingReceiver {
  static Time at(int ms) { return kStartOfRun + std::chrono::milliseconds(ms); }

  bool delay(std::size_t sender, std::uint64_t sequence, int limit_ms = 10) {
    return acks.delay(agent(sender), slots.at(sender), sequence, at(limit_ms));
  }

  /// One text for each message, such as "7 to 1 2". It ends in "as a broadcast" if it is addressed to the group.
  std::vector<std::string> send() {
    const auto take = [&](AgentId sender) -> std::optional<DelayedAcks::Numbers> {
      const std::uint64_t sequence = std::exchange(slots.at(index(sender)), {}).sequence();
      if (sequence == 0) return std::nullopt;
      return DelayedAcks::Numbers{.epoch = 0, .sequence = sequence, .low = sequence};
    };
    const auto make = [](const DelayedAcks::Numbers& numbers) {
      return share(DeliveryAck{.sequence = numbers.sequence});
    };
    Outbox out;
    acks.send({agent(0), 4}, take, make, out);
    std::vector<std::string> texts;
    for (const Effect& effect : out.effects()) {
      const Send& sent = std::get<Send>(effect);
      std::string& text = texts.emplace_back(std::to_string(sent.body->as<DeliveryAck>()->sequence) + " to");
      sent.to.each(agent(0), [&](AgentId to, std::uint32_t) { text += " " + std::to_string(index(to)); });
      if (!sent.to.as_list() && !sent.to.is_one()) text += " as a broadcast";
    }
    return texts;
  }

  DelayedAcks acks;
  std::array<DelayedAcks::Slot, 5> slots;
};

using AckTexts = std::vector<std::string>;

}  // namespace

TEST_CASE_FIXTURE(DelayingReceiver, "delayed acks: all are due at the earliest limit") {
  CHECK(delay(1, 1, 10));
  CHECK_FALSE(delay(2, 1, 10));
  CHECK_FALSE(delay(1, 2, 20));
  CHECK(delay(3, 1, 5));
  CHECK_FALSE(acks.is_overdue(at(5)));
  CHECK(acks.is_overdue(at(6)));

  send();
  CHECK_FALSE(acks.is_overdue(at(100)));
  CHECK(delay(1, 3, 200));
}

TEST_CASE_FIXTURE(DelayingReceiver,
                  "delayed acks: a sender gets one, for its last message, unless it has got another") {
  delay(1, 6);
  delay(1, 7);
  CHECK_THROWS_AS(delay(1, 7), std::logic_error);
  delay(2, 3);
  slots[2].clear();
  delay(3, 8);
  slots[3].clear();
  delay(3, 9);
  CHECK(send() == AckTexts{"7 to 1", "9 to 3"});
  CHECK(acks.empty());
}

TEST_CASE_FIXTURE(DelayingReceiver, "delayed acks: equal ones share a message, which reaches nobody else") {
  for (const std::size_t sender : {3, 1, 2}) delay(sender, 1);
  CHECK(send() == AckTexts{"1 to 1 2 3 as a broadcast"});

  for (const std::size_t sender : {4, 1, 2}) delay(sender, 2);  // agent 4 is not in the group
  CHECK(send() == AckTexts{"2 to 1 2 4"});
}

}  // namespace conclave
