// `--where 'agents.replica.count >= 7 and status = ok'`: which points or runs are meant.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/sweep/design/design.hpp"
#include "tools/sweep/storage/plan.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

class Where {
 public:
  Where() = default;  ///< everything
  /// Conditions `NAME OPERATOR VALUE` joined by `and`; operators are = != < <= > >=. A name is a parameter, or the end
  /// of one after a dot if no other ends so, or one of `point`, `first_seed`, `seed`, `status`, `verdict`,
  /// `failed_check`. What is wrong goes to `problem`.
  static std::optional<Where> parse(std::string_view text, const std::vector<std::string>& paths, std::string& problem);

  bool empty() const { return all_.empty(); }
  /// Whether the point may have runs that are meant: what is said about runs counts as true.
  bool has(const Point& point, std::size_t number) const;
  bool has(const Point& point, const RunRecord& run) const;

  /// For commands that select points. If `seed` is a parameter, conditions on `seed` then select the points that have
  /// such a repetition. Returns warnings about conditions on runs.
  std::vector<std::string> apply_to_points(const SweepPlan& plan);

  /// The names in the conditions on runs if `of_runs` is set, and otherwise the paths of the parameters and `point`.
  std::vector<std::string> compared_names(bool of_runs) const;
  /// The names that `failed_check` is compared with.
  std::vector<std::string> check_names() const;
  /// A warning for each parameter that must equal a value that no point has.
  std::vector<std::string> absent_values(const std::vector<Point>& points) const;

 private:
  enum class Operator { equal, unequal, less, at_most, greater, at_least };
  struct Condition {
    std::string name;
    Operator op;
    std::string value;
    bool of_run = false;  ///< about a run, not a point
  };
  static bool holds(const Condition& condition, const std::string& found);
  static std::string impossible_value(const Condition& condition);
  bool has_seed_among(std::uint64_t first, std::uint64_t count) const;

  std::vector<Condition> all_;
  std::vector<bool> has_seed_;  ///< by point, after apply_to_points(); empty if seeds select no points
};

}  // namespace conclave
