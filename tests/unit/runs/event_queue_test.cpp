// The queue gives out what a sorted list would, whatever was pushed when.

#include "simulator/engine/event_queue.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "core/random.hpp"

using namespace conclave;

namespace {

QueueEntry draw(Random& random) {
  return {.time = Time(Duration(static_cast<std::int64_t>(random.below(20)))),
          .agent = agent(random.below(3)),
          .what = static_cast<Occurrence>(random.below(10)),
          .copy = static_cast<std::uint8_t>(random.below(2)),
          .source = static_cast<std::uint32_t>(random.below(2)),
          .number = random.below(100)};
}

bool equal(const QueueEntry& a, const QueueEntry& b) {
  return !a.before(b) && !b.before(a);
}

}  // namespace

TEST_CASE("pops come in content order") {
  Random random(Stream(1, "queue"));
  EventQueue queue;
  std::vector<QueueEntry> model;
  for (int i = 0; i < 20'000; i++) {
    if (random.below(3) > 0 || model.empty()) {
      const QueueEntry entry = draw(random);
      queue.push(entry);
      model.insert(
          std::upper_bound(model.begin(), model.end(), entry, [](const auto& a, const auto& b) { return a.before(b); }),
          entry);
    } else {
      REQUIRE(equal(queue.top(), model.front()));
      model.erase(model.begin());
      if (random.below(2) == 0) {
        const QueueEntry entry = draw(random);
        queue.replace_top(entry);
        model.insert(std::upper_bound(model.begin(), model.end(), entry,
                                      [](const auto& a, const auto& b) { return a.before(b); }),
                     entry);
      } else {
        queue.pop();
      }
    }
    REQUIRE(queue.size() == model.size());
  }
}

TEST_CASE("an entry moves up through each of the first levels before it is popped") {
  constexpr std::uint32_t kEntries = 2000, kInFirstLevels = 85;
  Random random(Stream(2, "queue"));
  EventQueue queue;
  for (std::uint32_t slot = 0; slot < kEntries; slot++) {
    QueueEntry entry = draw(random);
    entry.number = 0;  // many keys are equal
    entry.slot = slot;
    queue.push(entry);
  }
  std::vector<std::vector<std::size_t>> levels(kEntries);
  std::uint32_t announced = 0;
  for (std::uint32_t popped = 0; popped < kEntries / 2; popped++) {
    announced += levels[queue.top().slot] == std::vector<std::size_t>{3, 2, 1, 0};
    const auto moved = queue.moved_up(queue.pop());
    REQUIRE(moved[0] == &queue.top());
    for (std::size_t level = 0; level < moved.size(); level++)
      if (moved[level]) levels[moved[level]->slot].push_back(level);
  }
  CHECK(announced >= kEntries / 2 - 2 * kInFirstLevels);  // all but those that began there, and a few last leaves
}

TEST_CASE("an entry is 32 bytes: two to a cache line") {
  CHECK(sizeof(QueueEntry) == 32);
}
