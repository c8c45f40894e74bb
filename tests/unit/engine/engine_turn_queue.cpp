// The order in which a link serves flows and packets, and the rules of a period.

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "simulator/engine/network/rule_periods.hpp"
#include "simulator/engine/queues/parcel.hpp"
#include "simulator/engine/queues/turn_queue.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

FlowKey flow_to(std::uint32_t receiver, std::uint64_t channel = 0) {
  return {channel, AgentId{0}, AgentId{receiver}};
}

/// Empties the queue in pieces of at most this size, and returns the slot of each piece.
std::vector<std::uint32_t> serve_all(TurnQueue& queue, std::uint64_t piece) {
  std::vector<std::uint32_t> slots;
  while (!queue.empty()) {
    const TurnQueue::Item item = queue.choose();
    slots.push_back(item.slot);
    queue.serve(std::min(piece, item.bytes));
  }
  return slots;
}

}  // namespace

TEST_CASE("flows take turns and keep their own order") {
  TurnQueue queue;
  queue.add(flow_to(1), 0, {.slot = 1, .bytes = 20});
  queue.add(flow_to(1), 0, {.slot = 2, .bytes = 10});
  queue.add(flow_to(2), 0, {.slot = 3, .bytes = 20});
  CHECK(serve_all(queue, 10) == std::vector<std::uint32_t>{1, 3, 1, 3, 2});
}

TEST_CASE("flows get equal bytes whatever the size of their pieces") {
  TurnQueue queue;
  for (int i = 0; i < 2; i++) queue.add(flow_to(1), 0, {.slot = 1, .bytes = 30});
  for (int i = 0; i < 4; i++) queue.add(flow_to(2), 0, {.slot = 2, .bytes = 10});
  CHECK(serve_all(queue, 30) == std::vector<std::uint32_t>{1, 2, 2, 2, 1, 2});
}

TEST_CASE("a higher priority takes all turns") {
  TurnQueue queue;
  queue.add(flow_to(1), 0, {.slot = 1, .bytes = 10});
  queue.add(flow_to(1, 2), 2, {.slot = 2, .bytes = 20});
  CHECK(serve_all(queue, 10) == std::vector<std::uint32_t>{2, 2, 1});
}

TEST_CASE("packets overtake older pieces by a limited amount and are never overtaken") {
  TurnQueue queue;
  queue.add(flow_to(1), 0, {.slot = 1, .bytes = 10});
  for (int i = 0; i < 3; i++) queue.add_to_lane({.slot = 2, .bytes = kPieceBytesMax});
  queue.add(flow_to(3), 0, {.slot = 3, .bytes = 10});
  CHECK(serve_all(queue, kPieceBytesMax) == std::vector<std::uint32_t>{2, 1, 2, 2, 3});
}

TEST_CASE("a late packet goes before the pieces of later messages") {
  TurnQueue queue;
  queue.add(flow_to(1), 0, {.slot = 1, .bytes = 10, .number = 1});
  queue.add(flow_to(1), 0, {.slot = 3, .bytes = 10, .number = 3});
  queue.insert(flow_to(1), {.slot = 2, .bytes = 10, .number = 2});
  CHECK(serve_all(queue, 10) == std::vector<std::uint32_t>{1, 2, 3});
}

TEST_CASE("a queue knows the senders of its flows in channel 0") {
  TurnQueue queue = TurnQueue::counting_senders();
  queue.add({0, AgentId{1}, AgentId{5}}, 0, {.slot = 1, .bytes = 10});
  queue.add({0, AgentId{2}, AgentId{5}}, 0, {.slot = 2, .bytes = 40});
  queue.add({kPriorities, AgentId{3}, AgentId{5}}, 0, {.slot = 3, .bytes = 40});
  CHECK(queue.has_sender(AgentId{1}));
  CHECK_FALSE(queue.has_sender(AgentId{3}));

  for (int turn = 0; turn < 4; turn++) {
    queue.choose();
    queue.serve(10);
  }
  CHECK_FALSE(queue.has_sender(AgentId{1}));
  CHECK(queue.has_sender(AgentId{2}));
  serve_all(queue, 10);
  CHECK_FALSE(queue.has_sender(AgentId{2}));
}

TEST_CASE("a piece is a sixteenth of its message within limits") {
  CHECK(piece_bytes(2'000) == 1'500);
  CHECK(piece_bytes(160'000) == 10'000);
  CHECK(piece_bytes(4'000'000) == 64'000);
}

TEST_CASE("a schedule of rules lists those in force") {
  std::vector<TimeWindow> windows{{kStartOfRun, kNever}};
  for (int second = 1; second <= 20; second++) windows.push_back({Time(second * 1s), Time(second * 1s + 500ms)});
  const RulePeriods periods(windows);
  const auto during = [&](Duration first, Duration last) {
    const std::span<const std::uint32_t> rules = periods.during(Time(first), Time(last));
    return std::vector(rules.begin(), rules.end());
  };

  REQUIRE_FALSE(periods.empty());
  CHECK(during(3s, 3s) == std::vector<std::uint32_t>{0, 3});
  CHECK(during(3500ms, 3999ms) == std::vector<std::uint32_t>{0});
  CHECK(during(3499ms, 5s) == std::vector<std::uint32_t>{0, 3, 4, 5});
}
