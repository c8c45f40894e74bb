#include "run/judge/promised_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/promises.hpp"
#include "observe/served_work.hpp"
#include "run/results/work_summary.hpp"
#include "scenario/expectations/promised_checks.hpp"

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

/// Empty if the work shows service.
std::string why_unserved(const WorkAccount& account, Time halted, Time end) {
  const WorkCount count = account.count(end);
  const std::string kind = kind_in_words(account.kind().name);
  if (count.offered == count.completed + count.cancelled) return {};
  if (count.completed == 0) return fmt::format("none of {} {} was completed", count.offered, kind);
  if (halted == kNever) return {};
  bool is_served = false, is_left = false;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed)
      is_served = is_served || unit.offered > halted;
    else
      is_left = is_left || (unit.state != WorkState::cancelled && unit.ended >= halted);
  });
  if (is_served || !is_left) return {};
  return fmt::format("the servers are down from {} on, and the remaining {} were not completed",
                     rounded(halted - kStartOfRun), kind);
}

/// The positions of the checks that the protocols of this kind of work promise: those of liveness, if there are any.
std::vector<std::size_t> checks_promised_for(std::string_view kind, const Scenario& scenario) {
  std::vector<std::size_t> all, of_liveness;
  for (std::size_t i = 0; i < scenario.checks.size(); i++) {
    const std::string& name = scenario.checks[i].name;
    const auto promises_it = [&](const Group& group) {
      return served_by(group) == kind &&
             std::ranges::count(promised_checks(promises_of(group.protocol)), name, &PromisedCheck::name) > 0;
    };
    if (!promised_position(scenario, i) || std::ranges::count(scenario.expected_to_pass, name) > 0 ||
        std::ranges::none_of(scenario.roster.groups(), promises_it))
      continue;
    all.push_back(i);
    if (traits_of(CheckerKind::kName, name).checker.property == PropertyKind::liveness) of_liveness.push_back(i);
  }
  return of_liveness.empty() ? all : of_liveness;
}

}  // namespace

void require_promised_service(std::span<const WorkAccount* const> accounts, const FaultTimeline& faults,
                              Report& report) {
  const RunEnd& end = report.result.end;
  if (end.interrupted || !report.passed()) return;
  for (const WorkAccount* account : accounts) {
    const std::vector<std::size_t> checks = checks_promised_for(account->kind().name, report.scenario);
    if (checks.empty()) continue;
    const std::string reason = why_unserved(*account, servers_halted_since(report.scenario, faults, end.at), end.at);
    if (reason.empty()) continue;
    for (const std::size_t position : checks) {
      CheckResult& check = report.checks[position];
      check.verdict = {.holds = false, .detail = reason, .judged = 0, .cases = check.verdict.cases};
      check.vacuity = Vacuity::failed;
    }
  }
}

}  // namespace conclave
