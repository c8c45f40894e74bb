#include "simulator/run/judge/plan_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/groups/geography.hpp"
#include "core/member_plan.hpp"
#include "core/offers.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/workload/rate_profile.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

/// A group's requests before and after the end of the run.
struct WorkloadReach {
  std::uint64_t offered = 0;
  std::uint64_t left = 0;
  Time next = kNever;  ///< The time of the first request that is left.
  bool is_estimate = false;
  std::uint64_t at_end = 0;  ///< The number of requests that were offered at the last instant.
  bool is_closed_loop = false;
};

WorkloadReach workload_reach(const WorkloadSection& workload, AgentRange agents, const NetworkEstimate& estimate,
                             Time end) {
  WorkloadReach reach;
  for (const AgentId id : agents) {
    const OfferSchedule schedule = offer_schedule(estimate, id);
    const std::uint64_t offered = schedule.before(end + Duration(1));
    reach.offered += offered;
    if (!is_unpaced(workload)) reach.at_end += offered - schedule.before(end);
    if (offered >= schedule.requests) continue;
    reach.left += schedule.requests - offered;
    reach.next = std::min(reach.next, schedule.at(offered + 1));
  }

  // Generated times are listed only until `stop_at`.
  if (workload.replay || !has_listed_times(workload) || reach.offered + reach.left == 0) return reach;
  const std::uint64_t by_count =
      workload.requests_max ? *workload.requests_max * agents.count - reach.offered : UINT64_MAX;
  if (!workload.duration) reach.left = by_count;
  if (!workload.duration || reach.left + reach.at_end == 0) return reach;

  const RateProfile profile(workload.profile);
  const auto mean_within = [&](Duration time) {
    return profile.nominal_at(static_cast<double>(std::max(time, Duration::zero()).count())) * agents.count /
           static_cast<double>(workload.every.count());
  };
  const bool is_poisson = workload.arrivals == ArrivalPattern::poisson;
  const double passed = is_poisson ? mean_within(end - Time(workload.start)) : static_cast<double>(reach.offered);
  const auto by_time = static_cast<std::uint64_t>(std::ceil(std::max(0.0, mean_within(*workload.duration) - passed)));
  reach.is_estimate = by_time < by_count;
  reach.left = std::max(reach.left, std::min(by_count, by_time));
  return reach;
}

/// Counts each agent's consensus requests in the ledger. The result is empty if the ledger has no such account.
std::vector<std::uint64_t> requests_by_owner(const WorkLedger& ledger, const Roster& roster) {
  const auto entry = std::ranges::find(ledger.entries(), kRequestsWork, &WorkLedger::Entry::name);
  if (entry == ledger.entries().end()) return {};

  std::vector<std::uint64_t> counts(roster.size());
  entry->account->each_listed(ledger.end(), [&](const WorkUnit& unit) {
    if (unit.owner != kNobody) counts[index(unit.owner)] += unit.count;
  });
  return counts;
}

/// A closed loop offers a request only when it gets to it, so the ledger has fewer than the schedule.
void apply_closed_loop(const Group& group, const Roster& roster, std::span<const std::uint64_t> requests,
                       WorkloadReach& reach) {
  if (requests.empty() || served_by(group) != kRequestsWork) return;
  if (!find_component(ProtocolKind::kName, group.protocol)->built_in) return;  // it may bundle or skip requests

  std::uint64_t listed = 0;
  for (const AgentId id : group.agents) {
    if (!roster.truthful(id)) return;
    listed += requests[index(id)];
  }

  reach.is_closed_loop = listed + reach.at_end < reach.offered;
  if (reach.is_closed_loop) reach.left += std::exchange(reach.offered, listed) - listed;
}

/// An unpaced workload with a `duration` plans no number of requests, so the rest follows from its rate so far.
void apply_unpaced_duration(const WorkloadSection& workload, AgentRange agents, Time end, WorkloadReach& reach) {
  if (!is_unpaced(workload) || !workload.duration) return;
  const Duration passed = std::min(end - Time(workload.start), *workload.duration);
  const double rest = passed <= Duration::zero()
                          ? agents.count
                          : static_cast<double>(reach.offered) * seconds(*workload.duration - passed) / seconds(passed);
  reach.is_estimate = rest < static_cast<double>(reach.left);
  if (reach.is_estimate) reach.left = static_cast<std::uint64_t>(std::ceil(rest));
}

void warn_never_began(const std::string& option, std::string_view what, Time due, const FinishedRun& run,
                      Advisories& advisories) {
  Advisory& warning = advisories.warnings.emplace_back(never_began_warning(option, what, due, run.result.end.at));
  if (has_generated_faults(run.scenario)) warning.values.emplace_back(kSparedBy, "generator");
}

void compare_workload(const Group& group, const WorkloadSection& workload, const WorkloadReach& reach,
                      const FinishedRun& run, Advisories& advisories) {
  if (reach.left == 0) return;

  // Random arrivals can have begun without offering anything.
  const bool has_begun = workload.arrivals == ArrivalPattern::poisson && Time(workload.start) < run.result.end.at;
  if (reach.offered == 0 && !reach.is_closed_loop && !has_begun)
    return warn_never_began(fmt::format("agents.{}.workload", group.name),
                            fmt::format("the workload of `{}`", group.name), reach.next, run, advisories);

  const Duration end = run.result.end.at - kStartOfRun;
  const std::string which = reach.is_closed_loop         ? "that its closed loop did not reach"
                            : end < run.scenario.stop_at ? "after the end at " + rounded(end)
                                                         : "after `stop_at`";
  const bool loses_most = workload.requests_max && !reach.is_estimate && reach.left > reach.offered;
  std::vector<Advisory>& findings = loses_most ? advisories.warnings : advisories.notes;
  findings.push_back({"shortened_workload",
                      fmt::format("`{}`: requests {} are not offered: {}{} of {}", group.name, which,
                                  reach.is_estimate ? "about " : "", reach.left, reach.offered + reach.left),
                      {{"group", group.name}, {"offered", reach.offered}, {"never_offered", reach.left}}});
}

/// The loader has reported the changes from `stop_at` on, as it rejects such faults.
void compare_changes(const Group& group, const MemberPlan& plan, const FinishedRun& run, Advisories& advisories) {
  const std::uint32_t reached = plan.due_at(run.result.end.at) / 2;
  if (reached == plan.changes()) return;
  const std::string option = fmt::format("agents.{}.changes[{}]", group.name, reached);
  if (const Time due = plan.configurations()[reached + 1].at; due < Time(run.scenario.stop_at))
    warn_never_began(option, fmt::format("`{}`", option), due, run, advisories);
}

/// An agent waits at its first recorded place until the time of that row.
void compare_tracks(const Group& group, const GroupPlaces& places, const FinishedRun& run, Advisories& advisories) {
  std::size_t late = 0;
  bool has_begun = false;
  Time first = kNever;
  for (const AgentTrack& track : places.given) {
    const std::vector<Waypoint>& points = track.points;
    if (points.size() < 3 || points[1].place != points[0].place || points[1].time < run.result.end.at) {
      has_begun |= std::ranges::any_of(points, [&](const Waypoint& point) { return point.place != points[0].place; });
      continue;
    }
    late++;
    first = std::min(first, points[1].time);
  }
  if (late == 0) return;

  // A recording is often longer than the run, so that is no mistake as long as some track begins.
  std::vector<Advisory>& findings = has_begun ? advisories.notes : advisories.warnings;
  findings.push_back(
      never_began_warning(fmt::format("agents.{}.places", group.name),
                          fmt::format("the movement on {} of {} tracks of `{}`", late, places.given.size(), group.name),
                          first, run.result.end.at));
}

}  // namespace

std::map<std::string, std::uint64_t> compare_plan_with_run(const WorkLedger& ledger, const NetworkEstimate& estimate,
                                                           const FinishedRun& run, Advisories& advisories) {
  std::map<std::string, std::uint64_t> never_offered;
  if (run.result.end.interrupted) return never_offered;

  const Roster& roster = run.scenario.roster;
  const std::vector<std::uint64_t> requests = requests_by_owner(ledger, roster);
  for (std::size_t i = 0; i < roster.groups().size(); i++) {
    const Group& group = roster.groups()[i];
    if (group.agents.count == 0) continue;
    if (const auto& workload = run.scenario.groups[i].workload) {
      WorkloadReach reach = workload_reach(*workload, group.agents, estimate, run.result.end.at);
      apply_closed_loop(group, roster, requests, reach);
      apply_unpaced_duration(*workload, group.agents, run.result.end.at, reach);
      compare_workload(group, *workload, reach, run, advisories);
      if (reach.left > 0) never_offered[std::string(served_by(group))] += reach.left;
    }

    if (group.plan) compare_changes(group, *group.plan, run, advisories);
    if (const GroupPlaces* places = places_of(roster, group.agents.first))
      compare_tracks(group, *places, run, advisories);
  }
  return never_offered;
}

}  // namespace conclave
