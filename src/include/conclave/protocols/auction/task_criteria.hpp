// The option `criteria` of a task, which replaces the auctioneer's weights in the auctions for that task. The measures
// keep the auctioneer's scales and bounds, so that one record of each bidder serves all tasks.
//
// A built-in measure that only the task names has its default scale. Under `quasi_linear`, a task replaces the worths
// instead. That rule ignores an auction's `weights`, and its `worths` list those that are not 0.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"

namespace conclave {

/// How much one measure counts for a task.
struct TaskCriterion {
  /// The name of a built-in measure, or of a custom criterion.
  std::string measure;
  /// The place of that name in the scenario.
  Location at{};
  std::optional<Factor> weight{};
  /// A quasi-linear scoring rule reads this instead of `weight`.
  std::optional<Factor> worth{};
  static const ParamTable& params();
};

/// The measures that a task names, each once. It is empty if the task has the auctioneer's weights.
struct TaskCriteria {
  std::vector<TaskCriterion> entries;

  bool has_weights() const;
  bool has_worths() const;
  /// Returns null if the task does not name the measure.
  const TaskCriterion* find(std::string_view measure) const;
};

/// A map from each measure to its weight, or to a section with `weight` or `worth`.
template <>
struct ParamType<TaskCriteria> {
  static std::string name() { return "map from measure to weight or section"; }
  static std::string schema();
  static std::optional<TaskCriteria> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const TaskCriteria& criteria);
};

}  // namespace conclave
