#include "tools/sweep/statistics/limit_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <utility>

#include "core/assert.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/statistics/intervals.hpp"

namespace conclave {

namespace {

/// The first values cut the range into this many parts.
constexpr std::size_t kScannedParts = 4;

const LimitRule& limit_rule_in(const SweepPlan& plan) {
  CONCLAVE_ASSERT(plan.limit.has_value());
  return *plan.limit;  // NOLINT(bugprone-unchecked-optional-access)
}

std::string searched_value(const SweepPlan& plan, std::optional<std::size_t> point) {
  return point ? *plan.points[*point].find(limit_rule_in(plan).parameter) : "?";
}

/// Positions count the values of one group from the easiest.
class LimitBisection {
 public:
  LimitBisection(Limit& limit, const MetRuns& met) : limit_(limit), points_(limit.group.points), met_(met) {}

  void run(std::size_t runs, double share) {
    for (std::size_t part = 0; part <= kScannedParts; part++) successes(scanned(part));
    limit_.finished = !is_waiting_;
    if (is_waiting_) return;

    const auto needed = static_cast<std::size_t>(std::max(1.0, std::ceil(share * static_cast<double>(runs) - 1e-9)));
    const std::optional<std::size_t> many = convincing_successes(runs, share);
    const std::optional<std::size_t> misses = convincing_successes(runs, 1 - share);
    const std::size_t plausible = misses ? runs - *misses + 1 : needed;
    const std::size_t end = end_of_values_with(needed);
    const std::size_t safe_end = many ? end_of_values_with(*many) : 0;
    const std::size_t plausible_end = misses ? end_of_values_with(plausible) : points_.size();
    limit_.finished = !is_waiting_;
    if (is_waiting_) return;

    if (end > 0) limit_.found = points_[end - 1];
    if (safe_end > 0) limit_.safe = points_[safe_end - 1];
    if (plausible_end < points_.size()) limit_.beyond = points_[plausible_end];
    for (const auto& [position, count] : successes_)
      if (position < end && count < plausible) limit_.dip = points_[position];
  }

 private:
  std::size_t scanned(std::size_t part) const { return (points_.size() - 1) * part / kScannedParts; }

  std::optional<std::size_t> successes(std::size_t position) {
    if (std::ranges::count(limit_.tried, points_[position]) == 0) limit_.tried.push_back(points_[position]);
    const std::optional<std::size_t> count = met_(points_[position]);
    if (count) successes_[position] = *count;
    is_waiting_ = is_waiting_ || !count;
    return count;
  }

  /// The position after the last value at which at least this many runs meet the target. Requires the first values.
  std::size_t end_of_values_with(std::size_t least) {
    std::size_t part = kScannedParts + 1;
    while (part > 0 && successes_.at(scanned(part - 1)) < least) part--;
    if (part == 0) return 0;
    if (part > kScannedParts) return points_.size();

    std::size_t good = scanned(part - 1), bad = scanned(part);
    while (bad - good > 1) {
      const std::size_t middle = (good + bad) / 2;
      const std::optional<std::size_t> count = successes(middle);
      if (!count) break;
      if (*count >= least) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    return bad;
  }

  Limit& limit_;
  const std::vector<std::size_t>& points_;
  const MetRuns& met_;
  std::map<std::size_t, std::size_t> successes_;  ///< The successes at each position.
  bool is_waiting_ = false;                       ///< a needed point still lacks runs
};

}  // namespace

std::size_t Limit::tried_max() const {
  const std::size_t values = group.points.size(), steps = std::bit_width((values - 1) / kScannedParts);
  return std::min(values, kScannedParts + 1 + 3 * steps);
}

std::vector<Limit> find_limits(const SweepPlan& plan, const MetRuns& met) {
  std::vector<Limit> limits;
  if (!plan.limit) return limits;
  const LimitRule& rule = *plan.limit;

  std::vector<double> hardness;
  hardness.reserve(plan.points.size());
  for (const Point& point : plan.points) {
    const std::string* value = point.find(rule.parameter);
    hardness.push_back(parse_quantity(value ? *value : "").value_or(Quantity{}).number() * (rule.lowest ? -1 : 1));
  }

  const std::vector<std::size_t> all = all_points(plan.points.size());
  for (PointSelection::Group& group : PointSelection{plan.points, plan.paths, all}.groups({rule.parameter})) {
    std::ranges::stable_sort(group.points, {}, [&](std::size_t point) { return hardness[point]; });
    LimitBisection(limits.emplace_back(Limit{std::move(group)}), met).run(plan.repetitions, rule.share);
  }
  return limits;
}

std::string limit_heading(const SweepPlan& plan, const std::string& label) {
  const LimitRule& rule = limit_rule_in(plan);
  return fmt::format("{} {} at which {:g}% of the runs pass {}{}", rule.lowest ? "lowest" : "highest", label,
                     100 * rule.share, rule.target.empty() ? "and meet any `expect`" : "with " + rule.target,
                     rule.needs_all_work ? ", and are neither incomplete nor saturated" : "");
}

std::string limit_text(const SweepPlan& plan, const Limit& limit) {
  if (!limit.finished) return "unfinished";
  if (!limit.found) return "none";
  const char* further = limit_rule_in(plan).lowest ? " or less" : " or more";
  return searched_value(plan, limit.found) + (limit.found == limit.group.points.back() ? further : "");
}

std::string limit_interval_text(const SweepPlan& plan, const Limit& limit) {
  if (!limit.finished) return {};
  std::string low = searched_value(plan, limit.safe), high = searched_value(plan, limit.beyond);
  if (limit_rule_in(plan).lowest) std::swap(low, high);
  return fmt::format("{} to {}", low, high);
}

std::vector<std::string> limit_remarks(const SweepPlan& plan, const std::vector<Limit>& limits) {
  std::vector<std::string> remarks;
  for (const std::string& path : plan.paths) {
    const auto varies = [&](const Limit& limit) {
      return PointSelection{plan.points, plan.paths, limit.group.points}.combinations({path}) > 1;
    };
    if (std::ranges::any_of(limits, varies) && path != limit_rule_in(plan).parameter)
      remarks.push_back(fmt::format("`{}` changes together with `{}`, so its values share one limit",
                                    short_parameter_name(path, plan.paths),
                                    short_parameter_name(limit_rule_in(plan).parameter, plan.paths)));
  }

  for (const Limit& limit : limits)
    if (limit.dip)
      remarks.push_back(fmt::format("the response{}{} is not monotonic: {} misses the target, but {} meets it",
                                    limit.group.name.empty() ? "" : " of ", limit.group.name,
                                    searched_value(plan, limit.dip), searched_value(plan, limit.found)));

  if (std::ranges::none_of(limits, [](const Limit& each) { return each.finished && !(each.safe && each.beyond); }))
    return remarks;
  const double share = limit_rule_in(plan).share, extreme = std::max(share, 1 - share);
  if (extreme == 1)
    remarks.emplace_back("? is an end that is not known; no number of runs can show that all runs meet a target");
  else if (!convincing_successes(plan.repetitions, extreme))
    remarks.push_back(fmt::format("? is an end that is not known; both ends need `repetitions: {}` or more",
                                  std::ceil(std::log(0.025) / std::log(extreme))));
  else
    remarks.emplace_back(
        "? is an end that no tried value shows; if the response is monotonic, it lies outside the values of the "
        "parameter");
  return remarks;
}

}  // namespace conclave
