#include "simulator/run/judge/instance_service.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/service_stop.hpp"
#include "simulator/run/judge/case_counts.hpp"
#include "simulator/run/results/instance_outcomes.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

/// Returns kNever unless all agents are down for good.
Time all_down_since(std::span<const AgentRange> groups, const FaultTimeline& faults, Time end) {
  Time since = kStartOfRun;
  for (const AgentRange agents : groups)
    for (const AgentId id : agents) {
      if (!faults.is_down_for_good(id, end)) return kNever;
      since = std::max(since, faults.downtimes(id).back().window.from);
    }
  return since;
}

std::size_t position_of_agents_group(const Roster& roster, AgentId id) {
  return static_cast<std::size_t>(&roster.group_of(id) - roster.groups().data());
}

/// Without a promise of liveness, work may be lost during a fault, so only lasting faults count.
std::vector<TimeWindow> fault_periods_of_service(const OwedService& owed, std::span<const FaultOnset> onsets,
                                                 const Roster& roster) {
  std::vector<TimeWindow> periods;
  for (const FaultOnset& onset : onsets) {
    const bool is_apart = onset.agent != kNobody && owed.is_apart[position_of_agents_group(roster, onset.agent)];
    if (!is_apart && (owed.has_liveness || onset.lasts)) periods.push_back({onset.time, onset.until});
  }
  return periods;
}

/// True if attackers withhold messages, and a copy between two other agents that are up has not arrived.
bool lacks_copy_between_others(const WorkAccount& copies, const AgentExcuses& withholding, Time end) {
  if (copies.kind().parties != WorkParties::owner_and_peer || &copies.owed() == &copies) return false;

  const auto takes_part = [&](AgentId id) { return !withholding.for_event(id, end) && !copies.faults().down(id, end); };
  bool found = false;
  copies.owed().each_listed(end, [&](const WorkUnit& copy) {
    found = found || (!copy.served() && copy.peer != kNobody && takes_part(copy.owner) && takes_part(copy.peer));
  });
  return found;
}

/// Requires that no work was counted. True if chance is the cause, because no owner's work is left out.
bool lacks_random_arrivals(const OwedService& owed, const Scenario& scenario) {
  const auto& workload = scenario.groups[owed.owner].workload;
  const AgentRange owners = scenario.roster.groups()[owed.owner].agents;
  return workload && workload->arrivals == ArrivalPattern::poisson &&
         std::all_of(owners.begin(), owners.end(), [&](AgentId id) { return scenario.roster.truthful(id); });
}

/// `held` is the number of the check's cases that have held.
std::optional<UnservedWork> find_unserved_work(const OwedService& owed, std::span<const FaultOnset> onsets,
                                               const WorkAccount& all, const Scenario& scenario, const Roster& roster,
                                               Time end, std::uint64_t held) {
  const FaultTimeline& faults = all.faults();
  const AgentExcuses withholding(faults.roster(), Standing::withholding);
  const bool do_others_wait = lacks_copy_between_others(all, withholding, end);
  const WorkKind kind{.name = {}, .definition = {}, .is_lost_to_past_fault = all.kind().is_lost_to_past_fault};
  const WorkAccount account(kind, faults, [&](Time at, const WorkAccount::Visit& visit) {
    all.owed().each_listed(at, [&](const WorkUnit& unit) {
      // A silent sequencer still receives everything, which is no service to the agents that wait.
      if (do_others_wait && unit.served() && withholding.for_event(unit.peer, unit.ended).is_permanent) return;

      if (unit.owner == kNobody || owed.groups.size() == roster.groups().size()) return visit(unit);
      if (std::ranges::binary_search(owed.groups, position_of_agents_group(roster, unit.owner))) visit(unit);
    });
  });
  const WorkCount count = account.count(end);

  ServiceFacts facts{.servers_down_since = all_down_since(owed.servers, faults, end),
                     .fault_periods = fault_periods_of_service(owed, onsets, roster)};
  facts.is_excused = [&](const WorkUnit& unit) {
    if (count.completed == 0) return false;
    if (unit.unfunded && unit.state == WorkState::failed) return true;
    // Nothing is owed to a client that was down, but an owner that leads its instance is part of the service.
    return faults.down(unit.owner, std::min(unit.ended, end)) &&
           !traits_of(ProtocolKind::kName, roster.group_of(unit.owner).protocol).instance.leads;
  };
  if (owed.has_liveness && held > count.completed) facts.partly_served = held - count.completed;

  if (count.offered == 0 && all.kind().declared && all.count(end).offered == 0) {
    const std::string work = kind_in_words(all.kind().name);
    const std::string reason =
        lacks_random_arrivals(owed, scenario)
            ? fmt::format(
                  "no {} were offered, because the random arrivals of this seed have none; raise "
                  "the workload's `rate` or its `duration`",
                  work)
            : fmt::format("no {} were counted, and those of Byzantine agents never are", work);
    return UnservedWork{.since = all.kind().declared->from, .uncounted = reason};
  }

  const auto stop = count.completed < count.offered ? service_stop(account, end, facts) : std::nullopt;
  if (!stop) return std::nullopt;
  return UnservedWork{.since = stop->since, .was_shed = stop->shed > 0};
}

/// True if a protocol without the trait `serves` has marked the requests of its workload as this kind.
bool is_undeclared_service(const WorkAccount& account, const Roster& roster, Time end) {
  if (!account.kind().declared || !is_marked_by_work_events(account.kind().name)) return false;

  bool found = false;
  account.each_listed(end, [&](const WorkUnit& unit) {
    if (found || unit.owner == kNobody) return;
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, roster.group_of(unit.owner).protocol);
    found = protocol && !protocol->built_in && protocol->traits.serves.empty();
  });
  return found;
}

}  // namespace

std::optional<UnservedWork> InstanceService::unserved_work(const Verdict& reported, std::size_t check,
                                                           const Roster& part, Time end) const {
  const std::uint64_t held = cases_of(reported).value_or(CaseCounts()).held;
  for (const OwedService& owed : owed_) {
    if (owed.check != check) continue;
    if (std::ranges::count(part.groups(), part.whole().groups()[owed.owner].name, &Group::name) == 0) continue;

    for (const WorkAccount* account : accounts_of(owed, part.whole(), end))
      if (auto found = find_unserved_work(owed, onsets_, *account, scenario_, part.whole(), end, held)) return found;
  }
  return std::nullopt;
}

std::vector<const WorkAccount*> InstanceService::accounts_of(const OwedService& owed, const Roster& roster,
                                                             Time end) const {
  std::vector<const WorkAccount*> accounts;
  if (owed.kind.empty()) {
    // If several of these kinds have stopped, the last one is reported.
    for (auto each = totals_.rbegin(); each != totals_.rend(); ++each)
      if (is_undeclared_service(**each, roster, end)) accounts.push_back(*each);
    return accounts;
  }

  accounts = instances_.accounts(owed.family, owed.groups.front());
  accounts.insert(accounts.end(), totals_.begin(), totals_.end());
  const auto own = std::ranges::find_if(accounts, [&](const auto* each) { return each->kind().name == owed.kind; });
  if (own == accounts.end()) return {};
  return {*own};
}

}  // namespace conclave
