// The key `metrics` of a sweep file.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/value.hpp"
#include "tools/sweep/design/expression.hpp"

namespace conclave {

struct Scenario;

/// The entries of the last three shapes are stored as `NAME[i]`. In a histogram, i is the end of a bucket in
/// nanoseconds.
enum class MetricShape : std::uint8_t {
  number,
  verdict,  ///< see sweep/statistics/verdict_metrics.hpp
  list,     ///< stored as a number if it has one entry
  steps,    ///< a time series
  histogram,
};
std::string_view name_of(MetricShape shape);
/// Returns `number` for an unknown name.
MetricShape metric_shape_named(std::string_view name);

/// A number that is kept of each run.
struct MetricSpec {
  std::string name;  ///< its name in exports
  std::string path;  ///< within the results (trace/results/result_path.hpp), or arithmetic on such paths
  std::string unit;
  Location at{};
  std::optional<Expression> arithmetic{};
  std::string problem{};  ///< why no run can have it; the sweep's stored results can still be read
  MetricShape shape = MetricShape::number;
  double factor = 1;    ///< the size of `unit` in the unit of the results
  bool median = false;  ///< see MetricSamples
  /// A default metric that is kept of the runs that have it. It is no part of the sweep's identity, so a release can
  /// add main figures without outdating stored sweeps.
  bool optional = false;

  std::vector<std::string> paths() const { return arithmetic ? arithmetic->operands() : std::vector{path}; }
};

std::vector<MetricSpec> read_metrics(const Value& written, Diagnostics& diagnostics);
/// The main figures, for a sweep with `designs`, `figures` or `limit` that names no metrics. Errors point to `at`.
std::vector<MetricSpec> default_metrics(Location at);

/// Finds the metrics that no point can have, and the points at which `performance` is ambiguous.
class MetricCheck {
 public:
  /// Borrows the metrics.
  explicit MetricCheck(const std::vector<MetricSpec>& metrics) : metrics_(metrics), absences_(metrics.size()) {}

  void add(const Scenario& scenario);
  Diagnostics errors() const;

 private:
  const std::vector<MetricSpec>& metrics_;
  std::vector<std::optional<Diagnostic>> absences_;  ///< by metric: why the first scenario without it lacks it
  std::set<std::size_t> present_;
  Diagnostics ambiguous_;
};

}  // namespace conclave
