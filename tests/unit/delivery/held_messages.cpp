// What a reliable layer knows of the messages that its ordering layer holds.

#include "protocols/delivery/reliable/detail/held_messages.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <vector>

namespace conclave {
namespace {

using HeldNames = std::vector<HeldMessages::Name>;

/// The messages get the tickets 1, 2, 3 and so on.
HeldMessages holding(const HeldNames& messages) {
  HeldMessages held;
  std::uint64_t ticket = 0;
  for (const HeldMessages::Name& message : messages) {
    held.begin_hand_over(message);
    held.hold(++ticket);
  }
  return held;
}

/// The acknowledgements if all numbers up to 9 have arrived from each sender.
HeldNames acknowledged_releases(HeldMessages& held, AgentId answered) {
  HeldNames names;
  held.acknowledge_released(
      answered, [](AgentId) { return std::uint64_t{9}; },
      [&](AgentId sender, std::uint64_t sequence) { names.emplace_back(sender, sequence); });
  return names;
}

}  // namespace

TEST_CASE("held messages: the cumulative acknowledgement stays below the first held message of its sender") {
  HeldMessages held = holding({{agent(2), 7}, {agent(2), 4}});
  CHECK(held.delivered_up_to(agent(2), 9) == 3);
  CHECK(held.delivered_up_to(agent(2), 1) == 1);
  CHECK(held.delivered_up_to(agent(1), 9) == 9);
  CHECK(held.delivered_up_to(agent(3), 9) == 9);

  CHECK(held.release(2) == HeldMessages::Name{agent(2), 4});
  CHECK_FALSE(held.release(2).has_value());
  CHECK_FALSE(held.contains({agent(2), 4}));
  CHECK(held.delivered_up_to(agent(2), 9) == 6);
}

TEST_CASE("held messages: a released message is acknowledged once, unless another acknowledgement covers it") {
  HeldMessages held =
      holding({{agent(1), 3}, {agent(1), 2}, {agent(2), 2}, {agent(2), 5}, {agent(2), 6}, {agent(2), 4}});
  for (std::uint64_t ticket = 1; ticket <= 5; ticket++) held.release(ticket);  // number 4 of agent 2 stays held

  SUBCASE("nobody was answered in this step") {
    CHECK(acknowledged_releases(held, kNobody) == HeldNames{{agent(1), 3}, {agent(2), 5}, {agent(2), 6}});
  }
  SUBCASE("agent 1 was answered in this step") {
    CHECK(acknowledged_releases(held, agent(1)) == HeldNames{{agent(2), 5}, {agent(2), 6}});
  }
  CHECK(acknowledged_releases(held, kNobody).empty());
}

TEST_CASE("held messages: a sender's new incarnation ends its holds and tickets, and no others") {
  HeldMessages held = holding({{agent(1), 5}, {agent(2), 5}, {agent(3), 5}});
  held.forget_sender(agent(2));
  CHECK(held.contains({agent(1), 5}));
  CHECK_FALSE(held.contains({agent(2), 5}));
  CHECK(held.contains({agent(3), 5}));
  CHECK_FALSE(held.release(2).has_value());

  CHECK(held.release(3).has_value());
  CHECK_THROWS_AS(held.forget_sender(agent(3)), std::logic_error);  // its release is not yet acknowledged
}

}  // namespace conclave
