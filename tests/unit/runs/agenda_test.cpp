// The agenda gives out, window by window, what was put into it, near or far.

#include "simulator/engine/windowed/agenda.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "core/random.hpp"

using namespace conclave;

namespace {

constexpr AgentRange kAgents{agent(100), 5000};

/// What the pages of a window say: the number of each entry.
std::vector<std::uint64_t> contents(Agenda& agenda, std::int64_t window) {
  std::vector<std::uint64_t> numbers;
  Page page;
  std::uint32_t agents = 0;
  agenda.turn(window);
  while (const std::optional<AgentRange> some = agenda.take(page)) {
    CHECK(some->first == kAgents[agents]);
    agents += some->count;
    for (std::size_t i = 0; i < page.size(); i++) {
      const QueueEntry& entry = page[i];
      CHECK(some->contains(entry.agent));
      numbers.push_back(entry.number);
    }
  }
  CHECK(agents == kAgents.count);
  std::sort(numbers.begin(), numbers.end());
  return numbers;
}

QueueEntry draw_entry(Random& random, std::uint64_t number) {
  return {.agent = kAgents[random.below(kAgents.count)],
          .what = random.below(2) == 0 ? Occurrence::arrival : Occurrence::timer,
          .number = number};
}

}  // namespace

TEST_CASE("each window gets what was put on its page and no other") {
  Random random(Stream(1, "agenda"));
  Agenda agenda(kAgents);
  std::map<std::int64_t, std::vector<std::uint64_t>> model;
  std::uint64_t number = 0;
  for (int turn = 0; turn < 3'000; turn++) {
    for (std::uint64_t i = random.below(6); i > 0; i--) {
      const std::uint64_t reach[] = {3, 70, 1'000, 1'100, 5'000};
      const std::int64_t window = agenda.next() + static_cast<std::int64_t>(random.below(reach[random.below(5)]));
      agenda.add(window, draw_entry(random, number));
      model[window].push_back(number++);
    }
    REQUIRE(agenda.first().has_value() == !model.empty());
    if (model.empty()) continue;
    REQUIRE(*agenda.first() == model.begin()->first);
    // Broadcasts can make a window of which the agenda knows nothing.
    const std::int64_t gap = model.begin()->first - agenda.next();
    const bool unknown = gap > 0 && random.below(3) == 0;
    CHECK(contents(agenda, unknown ? agenda.next() : model.begin()->first) ==
          (unknown ? std::vector<std::uint64_t>{} : model.begin()->second));
    if (!unknown) model.erase(model.begin());
  }
  CHECK(number > 5'000);
}

TEST_CASE("a page with much on it is divided among the agents") {
  Random random(Stream(3, "agenda"));
  Agenda agenda(kAgents);
  for (const std::int64_t window : {0, 1'500, 9'000}) {  // near, and further and further off
    std::vector<std::uint64_t> numbers;
    for (std::uint64_t number = 0; number < 50'000; number++) {
      agenda.add(window, draw_entry(random, number));
      numbers.push_back(number);
    }
    CHECK(contents(agenda, window) == numbers);
    CHECK_FALSE(agenda.first().has_value());
  }
}

TEST_CASE("a page is ordered by agent") {
  Random random(Stream(2, "agenda"));
  std::vector<std::uint64_t> order, scratch;
  for (const std::size_t size : {0, 1, 50, 255, 256, 20'000}) {
    Blocks<QueueEntry> entries;
    Blocks<QueueEntry>::Store store;
    for (std::size_t i = 0; i < size; i++) entries.add(store) = draw_entry(random, i);
    order_by_agent(entries, kAgents, order, scratch);
    REQUIRE(order.size() == size);
    CHECK(std::is_sorted(order.begin(), order.end()));
    for (const std::uint64_t key : order) REQUIRE(kAgents[key >> 32] == entries[static_cast<std::uint32_t>(key)].agent);
  }
}
