// The tables in which links keep what waits for them.

#include <doctest/doctest.h>

#include <cstdint>
#include <map>

#include "core/random.hpp"
#include "simulator/engine/queues/parcel_store.hpp"
#include "simulator/engine/queues/slot_list.hpp"
#include "simulator/engine/queues/slot_map.hpp"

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

TEST_CASE("a slot map removes the values that a function selects") {
  SlotMap<1, std::uint64_t> map;
  for (std::uint64_t key = 0; key < 100; key++) map.insert({key}, key);
  map.erase({3});
  map.erase_if([](std::uint64_t value) { return value % 3 != 0; });

  CHECK(map.size() == 33);
  for (std::uint64_t key = 0; key < 100; key++) CHECK((map.find({key}) != nullptr) == (key % 3 == 0 && key != 3));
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
