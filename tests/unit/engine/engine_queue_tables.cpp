// The tables in which links keep what waits for them.

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <set>
#include <tuple>

#include "core/random.hpp"
#include "simulator/engine/queues/outgoing_copies.hpp"
#include "simulator/engine/queues/parcel_store.hpp"
#include "simulator/engine/queues/slot_list.hpp"
#include "simulator/engine/queues/slot_map.hpp"
#include "simulator/engine/queues/turn_order.hpp"
#include "simulator/engine/queues/unsent_bytes.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

LinkParcel whole_message(std::uint64_t number, std::uint32_t receiver, std::uint64_t bytes) {
  return {.id = {.from = AgentId{7}, .number = number, .departed = Time(5ms)}, .to = AgentId{receiver}, .bytes = bytes};
}

/// True in three of four steps of one phase, and in one of four of the next, so that a table fills and runs empty.
bool adds_in_step(std::uint64_t step) {
  constexpr std::uint64_t kPhaseSteps = 2000;
  return (mix(step + 1) % 4 == 0) == (step / kPhaseSteps % 3 != 0);
}

}  // namespace

TEST_CASE("a slot list uses free slots again, and begins anew when it is empty") {
  SlotList<int> list;
  for (const int item : {10, 11, 12}) list.add(item);
  list.remove(1);
  CHECK(list.size() == 2);
  CHECK(list.slots()[1] == 0);
  CHECK(list.add(13) == 1);
  CHECK(list[2] == 12);

  for (const std::uint32_t slot : {0U, 1U, 2U}) list.remove(slot);
  CHECK(list.empty());
  CHECK(list.add(14) == 0);
}

TEST_CASE("a slot map agrees with an ordered map, and its entries keep their slots") {
  using Map = SlotMap<2, std::uint64_t>;
  Map map;
  std::map<Map::Key, std::pair<std::uint32_t, std::uint64_t>> expected;

  for (std::uint64_t step = 0; step < 12'000; step++) {
    const Map::Key key{mix(2 * step) % 5, mix(3 * step) % 400};
    REQUIRE((map.find(key) != nullptr) == expected.contains(key));

    if (adds_in_step(step)) {
      const auto [slot, is_new] = map.insert(key, step);
      const auto [known, was_absent] = expected.try_emplace(key, slot, step);
      REQUIRE(is_new == was_absent);
      REQUIRE(std::pair(slot, map.at_slot(slot)) == known->second);
    } else {
      const auto present = expected.lower_bound(key);
      const Map::Key erased = present != expected.end() ? present->first : key;
      map.erase(erased);
      expected.erase(erased);
    }
    REQUIRE(map.size() == expected.size());
  }
}

TEST_CASE("turns come by priority, start and order, whether or not they are added in series") {
  for (const std::uint64_t sizes : {1U, 2U, 1000U}) {
    TurnOrder turns;
    std::set<std::tuple<int, std::uint64_t, std::uint64_t>> expected;
    std::uint64_t served = 0;

    for (std::uint64_t step = 0; step < 12'000; step++) {
      if (adds_in_step(step)) {
        const std::uint8_t priority = step % 50 == 0 ? 1 : 0;
        const std::uint64_t start = served + 100 * (mix(2 * step) % sizes);
        turns.push({start, step, 0, priority});
        expected.emplace(-priority, start, step);
      } else if (!expected.empty()) {
        const TurnOrder::Turn turn = turns.pop();
        REQUIRE(turn.order == std::get<2>(expected.extract(expected.begin()).value()));
        served = turn.start;
      }
      REQUIRE(turns.empty() == expected.empty());
    }
  }
}

TEST_CASE("unsent bytes are counted for each receiver and for all") {
  UnsentBytes unsent;
  unsent.add(AgentId{1}, 100);
  unsent.add(AgentId{2}, 30);
  unsent.add(AgentId{1}, 5);
  unsent.remove(AgentId{1}, 60);
  CHECK(unsent.to(AgentId{1}) == 45);
  CHECK(unsent.to(AgentId{3}) == 0);
  CHECK(unsent.total() == 75);

  unsent.remove(AgentId{1}, 45);
  CHECK_FALSE(unsent.empty());
  unsent.remove(AgentId{2}, 30);
  CHECK(unsent.empty());
}

TEST_CASE("the outgoing copies of a broadcast advance and leave separately") {
  OutgoingCopies copies;
  const std::uint32_t first = copies.add(whole_message(1, 1, 3000)), second = copies.add(whole_message(1, 2, 3000));
  const std::uint32_t longer = copies.add(whole_message(1, 3, 4000));
  copies.advance(second, 1500, 12us);
  CHECK(copies.parcel(first).offset == 0);
  copies.remove(first);

  const LinkParcel rest = copies.parcel(second);
  CHECK(rest.to == AgentId{2});
  CHECK(rest.bytes == 3000);
  CHECK(rest.offset == 1500);
  CHECK(rest.alone == 12us);
  CHECK(copies.departed(second) == Time(5ms));
  CHECK(copies.parcel(longer).bytes == 4000);

  copies.remove(longer);
  const std::uint32_t again = copies.add(whole_message(1, 4, 4000)), next = copies.add(whole_message(2, 4, 4000));
  CHECK(copies.parcel(again).id.number == 1);
  CHECK(copies.parcel(next).id.number == 2);
}

TEST_CASE("stored parcels can be taken in any order") {
  ParcelStore store;
  const std::uint32_t first = store.put_in_flight(whole_message(1, 1, 2000));
  const std::uint32_t second = store.put_in_flight(whole_message(2, 1, 2000));
  CHECK(store.take(second).id.number == 2);

  const std::uint32_t third = store.put(whole_message(3, 1, 2000));
  CHECK(third == second);
  CHECK(store.take(first).id.number == 1);
  CHECK(store[third].id.number == 3);
}
