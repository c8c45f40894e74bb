#include "simulator/run/judge/fault_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

#include "core/faults/fault_traits.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

constexpr std::size_t kFaultPeriodsListed = 3;

std::string_view downtime_text(Downtime::Cause cause) {
  switch (cause) {
    case Downtime::Cause::crash: return "down after a crash";
    case Downtime::Cause::pause: return "paused";
    case Downtime::Cause::host_off: break;
  }
  return "down in a host outage";
}

}  // namespace

bool FaultLog::any_slow() const {
  const AgentRange all{agent(0), roster_->size()};
  return std::any_of(all.begin(), all.end(), [&](AgentId id) { return was_slow(id); });
}

bool FaultLog::was_slow(AgentId id) const {
  return std::ranges::count(timeline_->impairments(id), BenignFault::slowness, &Impairment::kind) > 0;
}

std::vector<std::string> FaultLog::causes(Time end, std::span<const BehaviourFault> faults,
                                          const std::multimap<std::uint32_t, AgentId>& leaders_found,
                                          bool has_all_paths) const {
  std::map<std::tuple<Time, Time, std::string_view>, std::set<AgentId>> periods;
  for (const BehaviourFault& fault : faults) {
    const auto leader = leaders_found.find(fault.entry);
    if (fault.leader_only && leader == leaders_found.end()) continue;
    const TimeWindow window = fault.behaviour.window;
    if (window.from >= end || benign_fault(fault.behaviour.name) != BenignFault::slowness) continue;
    // A step that outlasts the run leaves no event, so the plan names the agents.
    for (const AgentId id : fault.leader_only ? std::vector{leader->second} : fault.agents)
      if (roster_->truthful(id) && !(has_all_paths && was_slow(id)))
        periods[{window.from, window.until, "slow"}].insert(id);
  }

  for (const AgentId id : AgentRange{agent(0), roster_->size()}) {
    if (!roster_->truthful(id)) continue;
    for (const Downtime& down : timeline_->downtimes(id))
      periods[{down.began, down.window.until, downtime_text(down.cause)}].insert(id);
    for (const auto& [kind, window, noticed] : timeline_->impairments(id)) {
      if (kind == BenignFault::clock) periods[{window.from, window.until, "on a faulty clock"}].insert(id);
      if (kind == BenignFault::isolation) periods[{window.from, window.until, "cut off"}].insert(id);
    }
  }

  std::vector<std::string> causes;
  for (const auto& [period, agents] : periods) {
    if (causes.size() == kFaultPeriodsListed) {
      causes.back() += fmt::format("; {} periods of downtime or slowness in all", periods.size());
      break;
    }

    const auto& [from, until, what] = period;
    const std::string others = agents.size() == 1   ? "was"
                               : agents.size() == 2 ? fmt::format("and {} were", roster_->name(*agents.rbegin()))
                                                    : fmt::format("and {} were", counted(agents.size() - 1, "other"));
    causes.push_back(fmt::format("{} {} {} from {} until {}", roster_->name(*agents.begin()), others, what,
                                 from == kStartOfRun ? "the start" : rounded(from - kStartOfRun),
                                 until >= end ? "the end" : rounded(until - kStartOfRun)));
  }
  return causes;
}

}  // namespace conclave
