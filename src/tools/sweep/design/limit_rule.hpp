// The key `limit` of a sweep file: the parameter to search, and the target that its runs must meet.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/params.hpp"

namespace conclave {

struct RunRecord;
struct Sweep;

/// `metric: bound` for some metrics, as written.
struct LimitTarget {
  Value written = Value::map();
};

struct LimitSection {
  std::optional<std::string> highest;
  std::optional<std::string> lowest;
  LimitTarget target;
  Probability share = Probability::of(0.5);
  static const ParamTable& params();
};

struct LimitRule {
  struct Bound {
    std::string metric;
    std::string relation;  ///< `<`, `<=`, `>` or `>=`
    double value = 0;      ///< in the metric's unit
  };
  std::string parameter;  ///< the parameter's path
  bool lowest = false;
  double share = 0;
  std::vector<Bound> bounds{};  ///< if there are none, the scenario's `expect` is the target
  std::string target{};         ///< the bounds as written, such as `p99 < 100ms`
  /// An incomplete or saturated run misses the target. False if the target bounds the completed share itself.
  bool needs_all_work = false;

  /// A run without results, with a failed check or without one of the metrics does not meet the target.
  bool is_met_by(const RunRecord& run) const;
};

/// Requires the sweep's points and metrics.
LimitRule read_limit(const LimitSection& section, const Value& written, const Sweep& sweep, Diagnostics& diagnostics);

nlohmann::ordered_json limit_rule_json(const LimitRule& rule);
LimitRule limit_rule_of(const nlohmann::ordered_json& stored);

}  // namespace conclave
