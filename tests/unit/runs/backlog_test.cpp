#include "simulator/engine/windowed/backlog.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <utility>
#include <vector>

using namespace conclave;

TEST_CASE("a backlog gives back what it was given, however long links take") {
  const std::vector<std::pair<Time, std::uint32_t>> messages{
      {Time(Duration(0)), 0},
      {Time(Duration(0)), 7},
      {Time(Duration(1'280)), (1u << 29) - 1},
      {Time(Duration(2'560)), 3},
      {Time(Duration(3'840)), 4},
      {Time(Duration(3'840 + 0x7fff'fffeLL)), 5},  // the longest gap that fits one word, and the next
      {Time(Duration(3'840 + 0x7fff'fffeLL + 0x7fff'ffffLL)), 6},
      {Time(std::chrono::seconds(30)), 8},
      {Time(std::chrono::hours(24 * 365 * 200)), 9},
      {Time(std::chrono::hours(24 * 365 * 200) + Duration(1)), 10}};
  Backlog::Words::Store store;
  Backlog backlog;
  for (int round = 0; round < 2; round++) {
    std::vector<std::pair<Time, std::uint32_t>> taken;
    const auto take = [&](Time before) {
      backlog.take(before, store, [&](Time through, std::uint32_t slot) { taken.emplace_back(through, slot); });
    };
    for (std::size_t i = 0; i < messages.size(); i++) {
      backlog.add(messages[i].first, messages[i].second, store);
      if (i == 3) take(messages[3].first);
    }
    CHECK(taken.size() == 3);
    CHECK(backlog.next() == messages[3].first);
    CHECK(backlog.last() == messages.back().first);
    std::vector<PendingArrival> peeked(messages.size() - 3);
    backlog.peek(peeked);
    for (std::size_t i = 0; i < peeked.size(); i++)
      CHECK(std::pair(peeked[i].at, peeked[i].broadcast) == messages[3 + i]);
    take(kNever);
    CHECK(taken == messages);
    CHECK(backlog.empty());
  }
}

TEST_CASE("a long backlog is taken piece by piece") {
  constexpr std::uint32_t kMessages = 5000;
  Backlog::Words::Store store;
  Backlog backlog;
  std::uint32_t taken = 0, added = 0;
  for (int window = 1; taken < kMessages; window++) {
    for (int i = 0; i < 300 && added < kMessages; i++, added++)
      backlog.add(Time(Duration(1000 * added + added % 7 / 6)), added, store);
    backlog.take(Time(Duration(100'000 * window)), store, [&](Time through, std::uint32_t slot) {
      CHECK(slot == taken);
      CHECK(through == Time(Duration(1000 * taken + taken % 7 / 6)));
      taken++;
    });
    CHECK(taken == std::min<std::uint32_t>(100u * window, kMessages));
  }
}
