// The search for a limit among the points of a sweep. It is a function of the stored runs, so the runner, the console
// and the page all repeat it, and it resumes without any state of its own.
//
// It first tries five values, and then bisects above the hardest of them that meets the target. Two further bisections
// find the ends of the 95% confidence interval: the last value at which significantly more than the share of the runs
// meet the target, and the first at which significantly fewer do. All three share their first steps.
//
// The candidates are an ordinary parameter, and every point that runs gets all seeds. So the resolution is that of the
// grid, and a search cannot be divided into shards. Points that are created during the search would change the plan in
// the database and in journals. A separate bisection for each seed needs fewer runs, but leaves each point with a
// biased sample of the seeds, whose means would mislead. A fitted response curve assumes a shape that a queue near its
// capacity does not have.
//
// A run meets the target only if it also has results, passes its checks, and has the bounded metrics. Work that expired
// or was refused counts as incomplete. The response is reported as not monotonic if significantly too few runs meet the
// target at an easier value than the limit. Another target reuses the stored runs. `--where` selects every search that
// has a matching point, and does not narrow its range.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/sweep/statistics/point_groups.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

/// The limit of one design. Its members are numbers of points.
struct Limit {
  PointSelection::Group group;       ///< its points go from the easiest value to the hardest
  std::vector<std::size_t> tried{};  ///< the points that the search has needed so far
  bool finished = false;
  std::optional<std::size_t> found{};   ///< nothing if no value meets the target
  std::optional<std::size_t> safe{};    ///< the easier end of the interval, if one was found
  std::optional<std::size_t> beyond{};  ///< the harder end of the interval, if one was found
  std::optional<std::size_t> dip{};     ///< an easier value than `found` that clearly misses the target

  /// The most points that the search can need.
  std::size_t tried_max() const;
};

/// The number of a point's runs that meet the target; nothing until all its repetitions are done.
using MetRuns = std::function<std::optional<std::size_t>(std::size_t point)>;

/// Returns a limit for each combination of the other parameters; none if the plan has no `limit`.
std::vector<Limit> find_limits(const SweepPlan& plan, const MetRuns& met);

/// For example `highest rate at which 90% of the runs pass with p99 < 100ms`. Requires a `limit`.
std::string limit_heading(const SweepPlan& plan, const std::string& label);
/// For example `140/s`, `none` or `200/s or more`.
std::string limit_text(const SweepPlan& plan, const Limit& limit);
/// For example `120/s to 160/s`, or `? to 160/s` if an end is not known.
std::string limit_interval_text(const SweepPlan& plan, const Limit& limit);
/// Sentences about responses that are not monotonic, and about the ends of intervals that are not known.
std::vector<std::string> limit_remarks(const SweepPlan& plan, const std::vector<Limit>& limits);

}  // namespace conclave
