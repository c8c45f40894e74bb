#include "tools/report/explanations/outage_sources.hpp"

#include <algorithm>

namespace conclave {

namespace {

bool stops_agent(const OutageSources::Outage& outage, std::uint32_t number) {
  return outage.is_of_host && std::ranges::binary_search(outage.agents, number);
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
  return outages_in_force(outages_, at, [number](const Outage& outage) { return stops_agent(outage, number); });
}

std::vector<std::size_t> OutageSources::of_row(const CausalTraceRow& row) const {
  const Time at{Duration(row.time_ns)};
  if (row.kind == EventKind::stopped) return of_agent(row.agent, at);

  const auto reason = static_cast<DropReason>(row.reason);
  if (row.kind != EventKind::dropped || (reason != DropReason::host_off && reason != DropReason::link_off)) return {};
  const auto is_candidate = [&](const Outage& outage) {
    if (reason == DropReason::link_off) return !outage.is_of_host;
    return stops_agent(outage, row.agent) || stops_agent(outage, row.peer);
  };

  std::vector<std::size_t> found;
  if (reason == DropReason::host_off) found = of_agent(row.agent, at);
  if (found.empty()) found = outages_in_force(outages_, at, is_candidate);
  if (found.empty()) found = outages_ended_last(outages_, at, is_candidate);
  return found;
}

}  // namespace conclave
