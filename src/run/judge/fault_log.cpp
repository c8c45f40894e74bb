#include "run/judge/fault_log.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <string_view>
#include <tuple>

#include "core/faults/fault_traits.hpp"
#include "core/units.hpp"
#include "scenario/scenario.hpp"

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
  for (const AgentId id : AgentRange{agent(0), roster_->size()})
    for (const Impairment& impairment : timeline_->impairments(id))
      if (impairment.kind == BenignFault::slowness) return true;
  return false;
}

/// A step that outlasts the run leaves no event, so the plan names the agents. Only events show who was the leader, and
/// kNobody stands for one that has left none.
std::vector<AgentId> FaultLog::slowed_by(const BehaviourFault& fault) const {
  if (!fault.leader_only) return fault.agents;
  std::vector<AgentId> slowed;
  for (const AgentId id : fault.agents)
    for (const Impairment& impairment : timeline_->impairments(id))
      if (impairment.kind == BenignFault::slowness && impairment.window == fault.behaviour.window) slowed.push_back(id);
  return slowed.empty() ? std::vector{kNobody} : slowed;
}

std::vector<std::string> FaultLog::causes(Time end, std::span<const BehaviourFault> faults,
                                          const std::vector<bool>& leaders_found, bool has_unfinished_work) const {
  std::map<std::tuple<Time, Time, std::string_view>, std::set<AgentId>> periods;
  std::size_t leader_faults = 0;
  for (const BehaviourFault& fault : has_unfinished_work ? faults : faults.first(0)) {
    if (fault.leader_only && !leaders_found.at(leader_faults++)) continue;
    const TimeWindow window = fault.behaviour.window;
    if (window.from >= end || benign_fault(fault.behaviour.name) != BenignFault::slowness) continue;
    for (const AgentId id : slowed_by(fault))
      if (id == kNobody || roster_->truthful(id)) periods[{window.from, window.until, "slow"}].insert(id);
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

  const auto name = [&](AgentId id) { return id == kNobody ? std::string("the leader") : roster_->name(id); };
  std::vector<std::string> causes;
  for (const auto& [period, agents] : periods) {
    if (causes.size() == kFaultPeriodsListed) {
      causes.back() += fmt::format("; {} periods of downtime or slowness in all", periods.size());
      break;
    }

    const auto& [from, until, what] = period;
    const std::string others = agents.size() == 1   ? "was"
                               : agents.size() == 2 ? fmt::format("and {} were", name(*agents.rbegin()))
                                                    : fmt::format("and {} others were", agents.size() - 1);
    causes.push_back(fmt::format("{} {} {} from {} until {}", name(*agents.begin()), others, what,
                                 from == kStartOfRun ? "the start" : rounded(from - kStartOfRun),
                                 until >= end ? "the end" : rounded(until - kStartOfRun)));
  }
  return causes;
}

}  // namespace conclave
