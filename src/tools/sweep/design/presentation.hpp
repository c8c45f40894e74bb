// The keys `labels` and `figures` of a sweep file. They change no result, so they are not part of its identity.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/params.hpp"

namespace conclave {

struct MetricSpec;
struct Sweep;

struct AxisSection {
  std::string of;
  std::optional<std::string> label;
  std::optional<std::string> unit;
  std::optional<bool> log;
  std::optional<Factor> min;
  std::optional<Factor> max;
  std::optional<Factor> target;
  Location at{};
  static const ParamTable& params();
};

/// One axis or a list of them, each as a name or as a section.
struct AxisList {
  std::vector<AxisSection> axes;
};

struct FigureSection {
  std::optional<std::string> name;
  std::optional<std::string> title;
  AxisList x;
  AxisList y;
  AxisList colour;
  std::optional<std::string> along;
  std::optional<std::string> series;
  std::optional<std::string> panels;
  std::optional<std::string> where;
  std::optional<std::uint32_t> columns;
  std::optional<std::vector<std::string>> marks;
  static const ParamTable& params();
};

/// Validates both keys against the sweep's parameters and metrics, and returns them as JSON for the plan:
///
///   metrics   {name, label, path, share, median, shape, converted} for each, in the order of the file
///   labels    by the path of a parameter
///   sampled   the paths that a sampler has drawn, if any
///   limit     see sweep/design/limit_rule.hpp
///   figures   as written, with whole paths; an axis has `metric` or `parameter`, and the `factor` of its `unit`
std::string read_presentation(const Value& document, const std::vector<FigureSection>& figures, const Sweep& sweep,
                              Diagnostics& diagnostics);

/// Whether the metric's values lie between 0 and 1, and are shown as percentages.
bool is_share_metric(const MetricSpec& metric);

/// Whether the values of some metric are converted to its `unit`. Earlier versions only renamed the unit.
bool converts_units(const std::string& presentation);

/// The key of a presentation that lists the users' outcomes that declare no main figures.
inline constexpr const char* kOutcomesWithoutFigures = "outcomes_without_figures";

/// Adds the main figures of users' outcomes to the presentation and to the default metrics. Those in Python are known
/// only after the scenarios have been loaded.
void add_declared_figures(Sweep& sweep);

}  // namespace conclave
