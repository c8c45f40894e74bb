#include "run/judge/promised_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/promises.hpp"
#include "run/results/work_summary.hpp"
#include "scenario/expectations/promised_checks.hpp"
#include "scenario/groups/stack_components.hpp"
#include "scenario/planned_times.hpp"

namespace conclave {

namespace {

/// Since when all these agents are down; kNever if one is up at the end.
Time all_down_since(AgentRange agents, const FaultTimeline& faults, Time end) {
  Time since = kStartOfRun;
  for (const AgentId id : agents) {
    if (!faults.down(id, end) || faults.downtimes(id).empty()) return kNever;
    since = std::max(since, faults.downtimes(id).back().window.from);
  }
  return since;
}

/// When the last of the halted groups without a workload went down, or else all agents; kNever if neither happened.
Time servers_halted_since(const Scenario& scenario, const FaultTimeline& faults, Time end) {
  std::vector<Time> halts;
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    if (!scenario.groups[i].workload) halts.push_back(all_down_since(scenario.roster.groups()[i].agents, faults, end));
  std::erase(halts, kNever);
  return halts.empty() ? all_down_since({AgentId{0}, scenario.roster.size()}, faults, end) : std::ranges::max(halts);
}

/// What became of one kind of work around the start of a fault.
struct WorkAroundFault {
  WorkAroundFault(const WorkAccount& account, Time start, Time end,
                  const std::function<bool(const WorkUnit&)>& is_owed) {
    Time last_end = kStartOfRun;
    account.each(end, [&](const WorkUnit& unit) {
      const bool is_completed = unit.state == WorkState::completed;
      if (unit.state == WorkState::cancelled) return;
      if (unit.ended < start && unit.ended >= last_end) {
        last_end = unit.ended;
        was_served = is_completed;
      }
      is_served = is_served || (is_completed && unit.offered > start);
      is_left = is_left || (!is_completed && unit.ended >= start);
      if (!is_completed && unit.offered > start && is_owed(unit)) unserved += unit.count;
    });
  }

  bool was_served = false;     ///< the last unit that ended before the fault was completed
  bool is_served = false;      ///< a later offer was completed
  bool is_left = false;        ///< a unit that was open then or offered later was not
  std::uint64_t unserved = 0;  ///< later offers
};

/// Empty if the work shows service. `liveness` has the cases of its liveness checks, if it has such checks.
std::string why_unserved(const WorkAccount& account, const std::optional<CaseCounts>& liveness,
                         const Scenario& scenario, const FaultTimeline& faults, Time end) {
  constexpr std::uint64_t kUnservedLeast = 3;  // fewer can fail by chance
  const WorkCount count = account.count(end);
  const std::string kind = kind_in_words(account.kind().name);
  if (count.offered == 0 && account.kind().declared)
    return fmt::format("no {} were counted, and those of Byzantine agents never are", kind);
  if (count.offered == count.completed + count.cancelled) return {};
  if (count.completed == 0 && liveness.value_or(CaseCounts()).held == 0)
    return fmt::format("no {} were completed", kind);

  // Nothing is owed to a client that is down, but an owner that leads its instance is part of the service.
  const auto is_owed = [&](const WorkUnit& unit) {
    return unit.owner == kNobody || !faults.down(unit.owner, unit.offered) ||
           traits_of(ProtocolKind::kName, scenario.roster.group_of(unit.owner).protocol).instance.leads;
  };
  if (const Time halted = servers_halted_since(scenario, faults, end); halted != kNever)
    if (const WorkAroundFault work(account, halted, end, is_owed); work.is_left && !work.is_served)
      return fmt::format("the servers are down from {} on, and the remaining {} were not completed",
                         rounded(halted - kStartOfRun), kind);

  Time last_served_offer = kStartOfRun;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed) last_served_offer = std::max(last_served_offer, unit.offered);
  });
  const std::vector<TimeWindow> windows = fault_windows(scenario);
  const auto fault = std::ranges::find_if(windows, [&](const TimeWindow& window) {
    return window.from >= last_served_offer && (liveness || window.until > end);
  });
  if (fault == windows.end()) return {};
  const WorkAroundFault work(account, fault->from, end, is_owed);
  const bool counts_as_served = liveness && liveness->held > count.completed;  // for example, a partial result
  if (!work.was_served || work.unserved < kUnservedLeast || counts_as_served) return {};
  return fmt::format("none of the {} {} that were offered after the fault at {} was completed", work.unserved, kind,
                     rounded(fault->from - kStartOfRun));
}

bool is_of_liveness(const CheckResult* check) {
  return traits_of(CheckerKind::kName, check->name).checker.property == PropertyKind::liveness;
}

/// The checks that the stacks with this kind of work promise. A liveness check comes first, if there is one.
std::vector<CheckResult*> checks_promised_for(std::string_view kind, Report& report) {
  const Scenario& scenario = report.scenario;
  std::set<std::string_view> names;
  for (const GroupSection& group : scenario.groups) {
    const ComponentInfo& protocol = *find_component(ProtocolKind::kName, group.protocol.name);
    if (protocol.traits.serves != kind) continue;
    for (const StackComponent& component : stack_components(group))
      for (const PromisedCheck& check : promised_checks(promises_of(component.info->name)))
        if (component.info->family == protocol.family) names.insert(check.name);
  }
  std::vector<CheckResult*> checks;
  for (std::size_t i = 0; i < scenario.checks.size(); i++)
    if (names.contains(scenario.checks[i].name)) checks.push_back(&report.checks[i]);
  std::stable_partition(checks.begin(), checks.end(), is_of_liveness);
  return checks;
}

}  // namespace

void require_promised_service(std::span<const WorkAccount* const> accounts, const FaultTimeline& faults,
                              Report& report) {
  const RunEnd& end = report.result.end;
  const Scenario& scenario = report.scenario;
  if (!scenario.resolved.find(kPromisedChecksKey) || end.interrupted || !report.passed()) return;
  for (const WorkAccount* account : accounts) {
    const std::vector<CheckResult*> checks = checks_promised_for(account->kind().name, report);
    if (checks.empty()) continue;
    CheckResult& check = *checks.front();
    const bool is_stated = !promised_position(scenario, static_cast<std::size_t>(&check - report.checks.data())) ||
                           std::ranges::count(scenario.expected_to_pass, check.name) > 0;
    if (is_stated) continue;
    const std::optional<CaseCounts> cases = check.verdict.cases;
    const std::string reason =
        why_unserved(*account, is_of_liveness(&check) ? cases : std::nullopt, scenario, faults, end.at);
    if (reason.empty()) continue;
    check.verdict = {.holds = false, .detail = reason, .judged = 0, .cases = cases};
    check.vacuity = Vacuity::failed;
  }
}

}  // namespace conclave
