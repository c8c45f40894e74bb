#include "run/judge/plan_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include "core/geography.hpp"
#include "core/member_plan.hpp"
#include "core/offers.hpp"
#include "core/units.hpp"
#include "observe/served_work.hpp"
#include "scenario/workload/rate_profile.hpp"
#include "scenario/workload/section.hpp"

namespace conclave {

namespace {

/// A group's requests, divided by the end of the run.
struct WorkloadReach {
  std::uint64_t offered = 0;
  std::uint64_t left = 0;
  Time next = kNever;  ///< of the first that is left
  bool is_estimate = false;
};

WorkloadReach workload_reach(const WorkloadSection& workload, AgentRange agents, const NetworkEstimate& estimate,
                             Time end) {
  WorkloadReach reach;
  for (const AgentId id : agents) {
    const OfferSchedule schedule = offer_schedule(estimate, id);
    const std::uint64_t offered = schedule.before(end + Duration(1));
    reach.offered += offered;
    if (offered >= schedule.requests) continue;
    reach.left += schedule.requests - offered;
    reach.next = std::min(reach.next, schedule.at(offered + 1));
  }
  // Generated times are listed only until `stop_at`.
  if (workload.replay || !has_listed_times(workload) || reach.offered + reach.left == 0) return reach;
  const std::uint64_t by_count =
      workload.requests_max ? *workload.requests_max * agents.count - reach.offered : UINT64_MAX;
  if (!workload.duration) reach.left = by_count;
  if (!workload.duration || reach.left == 0) return reach;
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

void warn_never_began(const std::string& option, std::string_view what, Time due, Report& report) {
  report.warnings.push_back(never_began_warning(option, what, due, report.result.end.at));
}

void compare_workload(const Group& group, const WorkloadReach& reach, Report& report) {
  if (reach.left == 0) return;
  report.never_offered[std::string(served_by(group))] += reach.left;
  if (reach.offered == 0)
    return warn_never_began(fmt::format("agents.{}.workload", group.name),
                            fmt::format("the workload of `{}`", group.name), reach.next, report);
  const Duration end = report.result.end.at - kStartOfRun;
  report.notes.push_back({"shortened_workload",
                          fmt::format("`{}`: requests after {} are not offered: {}{} of {}", group.name,
                                      end < report.scenario.stop_at ? "the end at " + rounded(end) : "`stop_at`",
                                      reach.is_estimate ? "about " : "", reach.left, reach.offered + reach.left),
                          {{"group", group.name}, {"offered", reach.offered}, {"never_offered", reach.left}}});
}

/// The loader has reported the changes from `stop_at` on, as it rejects such faults.
void compare_changes(const Group& group, const MemberPlan& plan, Report& report) {
  const std::uint32_t reached = plan.due_at(report.result.end.at) / 2;
  if (reached == plan.changes()) return;
  const std::string option = fmt::format("agents.{}.changes[{}]", group.name, reached);
  if (const Time due = plan.configurations()[reached + 1].at; due < Time(report.scenario.stop_at))
    warn_never_began(option, fmt::format("`{}`", option), due, report);
}

/// An agent waits at its first recorded place until the time of that row.
void compare_tracks(const Group& group, const GroupPlaces& places, Report& report) {
  std::size_t late = 0;
  Time first = kNever;
  for (const AgentTrack& track : places.given) {
    const std::vector<Waypoint>& points = track.points;
    if (points.size() < 3 || points[1].place != points[0].place || points[1].time < report.result.end.at) continue;
    late++;
    first = std::min(first, points[1].time);
  }
  if (late > 0)
    warn_never_began(fmt::format("agents.{}.places", group.name),
                     fmt::format("the movement on {} of {} tracks of `{}`", late, places.given.size(), group.name),
                     first, report);
}

}  // namespace

void compare_plan_with_run(const FaultCoverage& faults, const NetworkEstimate& estimate, Report& report) {
  for (Advisory& warning : faults.missed(report.result)) report.warnings.push_back(std::move(warning));
  report.injected_faults = faults.injected(report.result);
  if (report.result.end.interrupted) return;
  const Roster& roster = report.scenario.roster;
  for (std::size_t i = 0; i < roster.groups().size(); i++) {
    const Group& group = roster.groups()[i];
    if (group.agents.count == 0) continue;
    if (const auto& workload = report.scenario.groups[i].workload)
      compare_workload(group, workload_reach(*workload, group.agents, estimate, report.result.end.at), report);
    if (group.plan) compare_changes(group, *group.plan, report);
    if (const GroupPlaces* places = places_of(roster, group.agents.first)) compare_tracks(group, *places, report);
  }
}

}  // namespace conclave
