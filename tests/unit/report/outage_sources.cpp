// Which outage a stop or a lost message counts for.

#include "tools/report/explanations/outage_sources.hpp"

#include <doctest/doctest.h>

namespace conclave {
namespace {

TEST_CASE(
    "a lost message counts for the outage of its receiver, else of its sender, else for the one that ended last") {
  const auto period = [](int from_ns, int until_ns) {
    return TimeWindow{Time(Duration(from_ns)), Time(Duration(until_ns))};
  };
  OutageSources outages;
  outages.add({0, period(10, 20), true, {1}});
  outages.add({1, period(10, 30), true, {2}});
  outages.add({2, period(10, 30), false});

  using Positions = std::vector<std::size_t>;
  const auto sources = [&](int time_ns, std::uint32_t from, std::uint32_t to, DropReason reason) {
    return outages.of_row({.time_ns = time_ns,
                           .agent = to,
                           .peer = from,
                           .kind = EventKind::dropped,
                           .reason = static_cast<std::uint8_t>(reason)});
  };
  CHECK(sources(15, 1, 2, DropReason::host_off) == Positions{1});
  CHECK(sources(15, 1, 0, DropReason::host_off) == Positions{0});
  CHECK(sources(21, 0, 1, DropReason::host_off) == Positions{0});
  CHECK(sources(15, 1, 2, DropReason::link_off) == Positions{2});
  CHECK(sources(15, 1, 2, DropReason::loss).empty());
}

}  // namespace
}  // namespace conclave
