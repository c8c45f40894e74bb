// What a receiver's link makes of messages of any size, against the same link played nanosecond by nanosecond.

#include "simulator/engine/network/downlink.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "core/random.hpp"

using namespace conclave;

namespace {

struct Sent {
  Duration takes;
  Downlink::Presence presence;
};

Time at(std::int64_t ns) {
  return Time(Duration(ns));
}

/// Each takes the latest free nanoseconds up to its last bit, and what it lacks after all that others have.
std::vector<Time> played(const std::vector<Sent>& messages) {
  std::vector<char> busy;
  std::vector<Time> through;
  std::int64_t end = 0;
  for (const Sent& sent : messages) {
    const std::int64_t last = nanoseconds(sent.presence.last_bit);
    std::int64_t lacking = sent.takes.count();
    busy.resize(static_cast<std::size_t>(std::max(end, last) + lacking + 1));
    for (std::int64_t ns = last; ns-- > nanoseconds(sent.presence.first_bit) && lacking > 0;) {
      char& taken = busy[static_cast<std::size_t>(ns)];
      lacking -= !taken;
      taken = true;
    }
    for (end = std::max(end, last); lacking > 0; lacking--) busy[static_cast<std::size_t>(end++)] = true;
    through.push_back(at(end));
  }
  return through;
}

std::vector<Time> passed(const std::vector<Sent>& messages, Duration reach) {
  Downlink link;
  std::vector<Time> through;
  for (const Sent& sent : messages) {
    const auto& [first, last] = sent.presence;
    if (first <= last - sent.takes && link.idle_for(sent.takes, last)) {
      link.pass_idle(sent.takes, last, reach);
      through.push_back(last);
    } else {
      through.push_back(link.pass(sent.takes, sent.presence, reach));
    }
  }
  return through;
}

}  // namespace

TEST_CASE("a receiver's link is free for whatever comes while a large message trickles in") {
  // Eight small messages of 10 ns come during 8 000 ns of a large one, which is 80 ns late; the last one waits for it.
  std::vector<Sent> messages;
  for (std::int64_t i = 1; i <= 8; i++) messages.push_back({Duration(10), {at(1000 * i + 490), at(1000 * i + 500)}});
  messages.push_back({Duration(8000), {at(1000), at(9000)}});
  messages.push_back({Duration(10), {at(9020), at(9030)}});
  const std::vector<Time> through = passed(messages, Duration(8000));
  for (std::size_t i = 0; i < 8; i++) CHECK(through[i] == messages[i].presence.last_bit);
  CHECK(through[8] == at(9080));
  CHECK(through[9] == at(9090));
}

TEST_CASE("a receiver's link loses no time and lends none, whatever the sizes, speeds and loads") {
  Random random(Stream(7, "downlink"));
  for (int round = 0; round < 400; round++) {
    const std::uint64_t pace = 1 + random.below(60);
    const bool slow_senders = round % 2 == 0;
    std::vector<Sent> messages;
    std::int64_t last = 200;
    std::int64_t most = 0;
    for (int i = 0; i < 60; i++) {
      last += static_cast<std::int64_t>(random.below(pace));
      const auto takes = static_cast<std::int64_t>(random.below(10) == 0 ? random.below(150) : random.below(8));
      // It may come slower than the link takes it, or faster where the link has been cut.
      const std::int64_t comes = slow_senders ? static_cast<std::int64_t>(random.below(180)) : takes;
      most = std::max(most, comes);
      messages.push_back({Duration(takes), {at(last - comes), at(last)}});
    }
    CHECK(passed(messages, Duration(most)) == played(messages));
  }
}
