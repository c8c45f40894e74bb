// No slice of an agent reaches a time at which a message from its own host could still arrive.

#include "simulator/engine/windowed/shared_hosts.hpp"

#include <doctest/doctest.h>

#include <array>
#include <vector>

using namespace conclave;

TEST_CASE("the agents of a host take turns, and a suspended window resumes") {
  const auto at = [](std::int64_t ns) { return Time(Duration(ns)); };
  SharedHosts hosts(std::array<std::uint32_t, 3>{2, 0, 2}, Duration(10));
  CHECK(hosts.is_shared(AgentId{0}));
  CHECK_FALSE(hosts.is_shared(AgentId{1}));
  hosts.open(at(1000));
  hosts.add({.time = at(1000), .agent = AgentId{0}});
  hosts.add({.time = at(1001), .agent = AgentId{1}});
  hosts.set_arrivals(AgentId{2}, std::array{std::uint64_t{5} << 32, std::uint64_t{50} << 32});

  // Each row has a slice's agent, its end, and the number of its arrivals.
  using Slices = std::vector<std::array<std::int64_t, 3>>;
  Slices slices;
  const auto run = [&](const SharedHosts::Slice& slice) {
    slices.push_back({index(slice.agent), nanoseconds(slice.ends), std::ssize(slice.arrivals)});
    slice.occurrences.clear();
    if (slices.size() == 2) hosts.add({.time = at(1015), .agent = AgentId{0}});
    return true;
  };
  const auto no_prefetch = [](AgentId, std::size_t) {};
  hosts.run_until(at(1050), run, no_prefetch);
  CHECK(slices == Slices{{0, 1015, 0}, {2, 1025, 1}, {0, 1035, 0}, {1, 1050, 0}});
  slices.clear();
  hosts.run_until(at(1100), run, no_prefetch);
  CHECK(slices == Slices{{2, 1070, 1}});
}
