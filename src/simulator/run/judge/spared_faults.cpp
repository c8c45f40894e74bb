#include "simulator/run/judge/spared_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/component.hpp"
#include "core/faults/fault_options.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/run/judge/fault_origin.hpp"

namespace conclave {

namespace {

bool depends_on_seed(const Scenario& scenario) {
  return has_random_fault(scenario) || may_offer_by_chance(scenario, kStartOfRun);
}

/// True if random arrivals or a random fault can have changed the run before that time.
bool has_random_input_before(Time at, const LeaderlessRun& run, const Scenario& scenario) {
  for (const GroupSection& group : scenario.groups) {
    const std::optional<WorkloadSection>& workload = group.workload;
    if (!workload || Time(workload->start) >= at) continue;
    if (workload->arrivals == ArrivalPattern::poisson || workload->phase == ArrivalPhase::random) return true;
  }
  if (run.first_fault >= at) return false;

  for (const LinkFault& fault : scenario.link_faults)
    if (fault.from < at && is_random_fault(fault, scenario)) return true;
  return std::ranges::any_of(scenario.faults, [&](const BehaviourFault& fault) {
    return fault.behaviour.window.from < at && is_random_fault(fault, scenario);
  });
}

Sparing spared_by_draws(const CandidateCounts& candidates) {
  return {"chance", fmt::format("chance spared the {} that it could have affected; raise its probability, or lengthen "
                                "the workload",
                                counted(candidates.during, "message"))};
}

Sparing spared_without_occasion(const CandidateCounts& candidates) {
  return {"chance", fmt::format("it found no occasion among {} with this seed", counted(candidates.during, "message"))};
}

/// Returns nothing unless the fault recurs at random intervals.
std::optional<Sparing> spared_by_intervals(std::string_view kind, const std::string& fault) {
  const std::vector<std::string> intervals = fault_options_of(kind, fault).interval_names();
  if (intervals.empty()) return std::nullopt;

  const bool restarts = traits_of(kind, fault).fault.kind == BenignFault::restart;
  return Sparing{"chance",
                 fmt::format("{} while it was active; lower `{}`, or lengthen the workload",
                             restarts ? "no agent left" : "it affected no message", join_text(intervals, "` or `"))};
}

/// Covers a period that falls between two candidates, or after the last one that random arrivals have caused.
std::optional<Sparing> spared_by_timing(const CandidateCounts& candidates, Time from, const Scenario& scenario) {
  if (candidates.after > 0)
    return Sparing{"timing", "nothing that it applies to happened while it was active, but only later"};
  if (candidates.before > 0 && candidates.during == 0 && may_offer_by_chance(scenario, from))
    return Sparing{"timing", "with the arrivals of this seed, all that it applies to happened before it began"};

  if (candidates.is_complete) return std::nullopt;
  return Sparing{"limit", "the run is too large to find out whether it could have acted"};
}

/// An attack needs a role, such as that of an auction's winner. Only among replicas do roles not depend on draws.
bool needs_drawn_role(const BehaviourFault& fault, const Scenario& scenario) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, fault.behaviour.name).fault;
  if (fault.agents.empty() || traits.only_omits || traits.kind != BenignFault::undeclared) return false;

  const Group& group = scenario.roster.group_of(fault.agents.front());
  return traits_of(ProtocolKind::kName, group.protocol).replica.quorum == QuorumRule::undeclared;
}

/// A crash at a given time does nothing only if its agent is down already.
bool is_timed_crash(const BehaviourCatalog::Chosen& behaviour) {
  const BenignFault kind = benign_fault(behaviour.name);
  return (kind == BenignFault::stop || kind == BenignFault::restart) && behaviour.options.find("at");
}

/// The candidates of a stop with `after` are not counted, because its step can also be an event.
bool waits_for_step_of_rival(const BehaviourFault& fault, const Scenario& scenario) {
  const Value* after = fault.behaviour.options.find("after");
  return after && after->is_map() && with_rivals(fault, scenario);
}

}  // namespace

std::optional<Sparing> sparing_of(const BehaviourFault& fault, const CandidateCounts& candidates, bool has_reported,
                                  const Scenario& scenario) {
  const BehaviourCatalog::Chosen& behaviour = fault.behaviour;
  if (has_reported) {
    if (!depends_on_seed(scenario)) return std::nullopt;
    return Sparing{"chance", "with this seed, its agents did just what they would have done without it"};
  }

  if (auto sparing = spared_by_intervals(BehaviourKind::kName, behaviour.name)) return sparing;
  if (is_timed_crash(behaviour) && has_random_fault(scenario)) return Sparing{"chance", "its agents were down already"};
  if (waits_for_step_of_rival(fault, scenario))
    return Sparing{"chance", "with this seed, none of its agents reached the step in `after`"};

  if (candidates.during > 0 && candidates.is_complete) {
    if (acts_by_chance(behaviour)) return spared_by_draws(candidates);

    // A user's behaviour can make draws of its own.
    if (is_own_behaviour(behaviour) || depends_on_seed(scenario) || needs_drawn_role(fault, scenario))
      return spared_without_occasion(candidates);
  }
  if (auto sparing = spared_by_timing(candidates, behaviour.window.from, scenario)) return sparing;

  // Unless the scenario limits it to some messages, nothing says what a user's behaviour needs in order to act.
  if (!is_own_behaviour(behaviour) || selects_by_content(behaviour)) return std::nullopt;
  return Sparing{"own_code", "it has reported no action, and only its code knows what it needs for one"};
}

std::optional<Sparing> sparing_of(const LinkFault& fault, const CandidateCounts& candidates, const Scenario& scenario) {
  if (candidates.during > 0 && candidates.is_complete) {
    if (auto sparing = spared_by_intervals(LinkKind::kName, fault.rule.name)) return sparing;
    if (fault.probability != Probability::of(1)) return spared_by_draws(candidates);

    const bool counts_messages = fault.when && (fault.when->nth || fault.when->nth_on_link);
    if (!counts_messages || depends_on_seed(scenario)) return spared_without_occasion(candidates);
  }
  return spared_by_timing(candidates, fault.from, scenario);
}

std::optional<Sparing> sparing_without_leader(const Group& group, Time at, const LeaderlessRun& run,
                                              const Scenario& scenario) {
  const ProtocolCatalog::Chosen& protocol =
      std::ranges::find(scenario.groups, group.name, &GroupSection::name)->protocol;
  const ComponentInfo& component = *find_component(ProtocolKind::kName, protocol.name);
  const ReplicaTraits& replica = component.traits.replica;

  // With random timeouts, the first election can end at any time after the shortest of them.
  const bool could_lead =
      replica.leader_timeout_spread.empty()
          ? run.was_led && ((run.has_drawn && !component.built_in) || has_random_input_before(at, run, scenario))
          : at > Time(option_in<Duration>(&protocol.options, replica.leader_timeout).value_or(Duration()));
  if (!could_lead) return std::nullopt;
  return Sparing{"chance", fmt::format("with this seed, there was no leader at {}", rounded(at - kStartOfRun))};
}

bool has_only_crashed_agents(const BehaviourFault& fault, const Scenario& scenario) {
  if (fault.agents.empty() || has_sampled_agents(fault.entry, scenario)) return false;

  std::set<AgentId> living(fault.agents.begin(), fault.agents.end());
  for (const BehaviourFault& earlier : scenario.faults) {
    const BehaviourCatalog::Chosen& stop = earlier.behaviour;
    if (stop.window.from >= fault.behaviour.window.from || earlier.leader_only) continue;
    if (benign_fault(stop.name) != BenignFault::stop || selects_by_content(stop) || is_random_fault(earlier, scenario))
      continue;
    for (const AgentId id : earlier.agents) living.erase(id);
  }
  return living.empty();
}

}  // namespace conclave
