#include "observers/ledgers/delivery/message_listing.hpp"

#include <doctest/doctest.h>

#include <tuple>
#include <vector>

namespace conclave {

TEST_CASE("a listing of messages repeats received and missing ones in their order") {
  using namespace std::chrono_literals;
  std::vector<WorkUnit> units;
  for (const bool is_received : {false, true, true, false, false, true}) {
    const auto number = static_cast<std::uint32_t>(units.size());
    WorkUnit& unit = units.emplace_back(WorkUnit{.owner = AgentId{number},
                                                 .number = number + 10,
                                                 .part = number + 20,
                                                 .peer = AgentId{number + 30},
                                                 .offered = Time(number * 1s),
                                                 .started = Time(number * 2s),
                                                 .in_flight = !is_received});
    if (is_received) unit.end(Time(number * 3s), true);
  }
  MessageListing listing(units.size());
  for (const WorkUnit& unit : units) listing.add(unit);

  std::vector<WorkUnit> listed;
  listing.each([&](const WorkUnit& unit) { listed.push_back(unit); });

  const auto content = [](const WorkUnit& unit) {
    return std::tie(unit.owner, unit.number, unit.part, unit.peer, unit.offered, unit.started, unit.ended, unit.state,
                    unit.in_flight);
  };
  REQUIRE(listed.size() == units.size());
  for (std::size_t i = 0; i < units.size(); i++) CHECK((content(listed[i]) == content(units[i])));
}

TEST_CASE("a listing of messages is copied only if it is short and nearly all of it is completed") {
  CHECK(MessageListing::is_worth_its_memory(MessageListing::kUnitsMax, 0));
  CHECK_FALSE(MessageListing::is_worth_its_memory(MessageListing::kUnitsMax + 1, 0));
  CHECK(MessageListing::is_worth_its_memory(1600, 100));
  CHECK_FALSE(MessageListing::is_worth_its_memory(1600, 101));
}

}  // namespace conclave
