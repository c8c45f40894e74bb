#include "tools/sweep/running/progress_tally.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {

RunProgress& RunProgress::operator+=(const RunProgress& other) {
  done += other.done;
  planned += other.planned;
  at_most = at_most || other.at_most;
  unknown = unknown || other.unknown;
  return *this;
}

std::string RunProgress::text() const {
  if (unknown)
    return fmt::format("{} {} done; the planned number was not stored", done, done == 1 ? "run is" : "runs are");
  return fmt::format("{} of {}{} {} {} done", done, at_most ? "at most " : "", planned, planned == 1 ? "run" : "runs",
                     done == 1 || planned == 1 ? "is" : "are");
}

void ProgressTally::add(const SweepPlan& plan, const RunRecord& run) {
  PointRuns& runs = points_[run.point];
  runs.count++;
  runs.met += plan.limit && plan.limit->is_met_by(run);

  if (!plan.until) return;
  runs.values[plan.repetition_of(run.point, run.seed).value_or(0)] = run_value(run, plan.until->metric);
  runs.is_settled.reset();
}

RunProgress ProgressTally::of_point(const SweepPlan& plan, std::size_t point) const {
  const PointRuns none;
  const auto found = points_.find(point);
  const PointRuns& runs = found == points_.end() ? none : found->second;

  if (plan.repetitions == 0)
    return {.done = runs.count, .planned = std::max<std::uint64_t>(runs.count, 1), .unknown = true};
  if (plan.limit && runs.count == 0) return {};  // total() adds the points that a search needs
  if (!plan.until) return {.done = runs.count, .planned = plan.repetitions};

  if (!runs.is_settled) {
    std::vector<std::optional<RunValue>> first;
    for (const auto& [repetition, value] : runs.values)
      if (repetition == first.size()) first.push_back(value);
    runs.is_settled = repetitions_needed(*plan.until, plan.repetitions_least, first).has_value();
  }
  if (runs.is_settled.value_or(false)) return {.done = runs.count, .planned = runs.count};
  return {.done = runs.count, .planned = std::max(runs.count, plan.repetitions), .at_most = true};
}

RunProgress ProgressTally::total(const SweepPlan& plan, const Where& where) const {
  RunProgress sum;
  for (std::size_t point = 0; point < plan.points.size(); point++)
    if (where.has(plan.points[point], point)) sum += of_point(plan, point);

  for (const Limit& limit : limits(plan, where)) {
    if (limit.finished) continue;
    const auto begun = std::ranges::count_if(limit.tried, [&](std::size_t point) { return points_.contains(point); });
    sum += {.planned = (limit.tried_max() - static_cast<std::size_t>(begun)) * plan.repetitions, .at_most = true};
  }
  return sum;
}

std::optional<std::size_t> ProgressTally::met_runs(const SweepPlan& plan, std::size_t point) const {
  const auto runs = points_.find(point);
  return runs != points_.end() && runs->second.count == plan.repetitions ? std::optional(runs->second.met)
                                                                         : std::nullopt;
}

std::vector<Limit> ProgressTally::limits(const SweepPlan& plan, const Where& where) const {
  std::vector<Limit> found = find_limits(plan, [&](std::size_t point) { return met_runs(plan, point); });
  const auto is_selected = [&](std::size_t point) { return where.has(plan.points[point], point); };
  std::erase_if(found, [&](const Limit& limit) { return std::ranges::none_of(limit.group.points, is_selected); });
  return found;
}

}  // namespace conclave
