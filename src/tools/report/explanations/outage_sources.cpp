#include "tools/report/explanations/outage_sources.hpp"

#include <algorithm>

namespace conclave {

namespace {

bool meets_agent(const OutageSources::Outage& outage, std::uint32_t number) {
  return std::ranges::binary_search(outage.agents, number);
}

std::vector<std::size_t> outages_in_force(const std::vector<OutageSources::Outage>& outages, Time at,
                                          const auto& is_candidate) {
  std::vector<std::size_t> found;
  for (const OutageSources::Outage& outage : outages)
    if (outage.window.contains(at) && is_candidate(outage)) found.push_back(outage.position);
  return found;
}

/// A message that an outage has met on its way can be due after the end of that outage.
std::vector<std::size_t> outages_ended_last(const std::vector<OutageSources::Outage>& outages, Time at,
                                            const auto& is_candidate) {
  Time last = kStartOfRun;
  for (const OutageSources::Outage& outage : outages)
    if (outage.window.until <= at && is_candidate(outage)) last = std::max(last, outage.window.until);
  return outages_in_force(outages, last - Duration(1), is_candidate);
}

}  // namespace

std::vector<std::size_t> OutageSources::of_agent(std::uint32_t number, Time at) const {
  return outages_in_force(outages_, at,
                          [number](const Outage& outage) { return outage.is_of_host && meets_agent(outage, number); });
}

std::vector<std::size_t> OutageSources::of_row(const CausalTraceRow& row) const {
  const Time at{Duration(row.time_ns)};
  if (row.kind == EventKind::stopped) return of_agent(row.agent, at);

  const auto reason = static_cast<DropReason>(row.reason);
  if (row.kind != EventKind::dropped || (reason != DropReason::host_off && reason != DropReason::link_off)) return {};
  const auto is_candidate = [&](const Outage& outage) {
    if (outage.is_of_host != (reason == DropReason::host_off)) return false;
    const bool can_be_on_any_route = !outage.is_of_host && outage.agents.empty();
    return can_be_on_any_route || meets_agent(outage, row.agent) || meets_agent(outage, row.peer);
  };
  const auto is_at_receiver = [&](const Outage& outage) {
    return is_candidate(outage) && meets_agent(outage, row.agent);
  };

  std::vector<std::size_t> found = outages_in_force(outages_, at, is_at_receiver);
  if (found.empty()) found = outages_in_force(outages_, at, is_candidate);
  if (found.empty()) found = outages_ended_last(outages_, at, is_candidate);
  return found;
}

}  // namespace conclave
