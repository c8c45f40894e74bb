#include "tools/sweep/references/references.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "tools/sweep/design/derived.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/references/formula.hpp"
#include "tools/sweep/references/reference_table.hpp"
#include "tools/sweep/statistics/point_groups.hpp"

namespace conclave {

namespace {

struct ReferenceFile {
  std::string file;

  static const ParamTable& params() {
    static const auto table =
        Params<ReferenceFile>().require("file", &ReferenceFile::file, "the table, relative to the sweep file");
    return table;
  }
};

/// Throws ExpressionError if the formula and the metric measure different things.
double in_unit_of(const MetricSpec& metric, const Expression::Measure& measure) {
  if (const std::optional<double> value = measure_in_unit(measure, metric.unit)) return *value;

  const auto described = [](const std::string& unit) { return unit == "1" ? "no unit" : "the unit `" + unit + "`"; };
  throw ExpressionError(
      fmt::format("the formula has {}, but `{}` has {}; multiply or divide by a quantity such as `1ms` or `1B`",
                  described(measure.unit), metric.name, described(metric.unit)));
}

/// Throws ExpressionError for a share above 1 in a formula without `%`, where it may be meant as a percentage.
void check_formula_share(const std::string& formula, const MetricSpec& metric, const Expression::Measure& measure) {
  constexpr double kShareMax = 1 + 1e-9;  // The margin allows for rounding errors.
  const bool is_share = is_share_metric(metric) || metric.unit == "%";
  if (is_share && measure.value > kShareMax && formula.find('%') == std::string::npos)
    throw ExpressionError(
        fmt::format("found {:g}, expected a share of at most 1, or `%` in the formula, as in `95%`", measure.value));
}

/// An empty `design` selects all points. Throws ExpressionError.
ReferenceValues formula_values(const std::string& formula, const std::string& design, const MetricSpec& metric,
                               const Sweep& sweep, std::vector<std::string>& warnings) {
  const SweepOperands operands{sweep.paths, sweep.variants, sweep.fixed};
  const Expression expression = operands.parse(formula);

  ReferenceValues values;
  std::vector<const Point*> undefined;
  for (const Point& point : sweep.points) {
    if (!design.empty() && design_of_point(point, sweep.paths) != design) continue;
    const auto measure = expression.measure(operands.at(point));
    if (!measure) continue;

    if (const double value = in_unit_of(metric, *measure); std::isfinite(value)) {
      check_formula_share(formula, metric, *measure);
      values.emplace_back(point.key(), value);
    } else {
      undefined.push_back(&point);
    }
  }

  if (!undefined.empty())
    warnings.push_back(fmt::format("the formula is undefined at {}, such as {}", counted(undefined.size(), "point"),
                                   undefined.front()->text()));
  return values;
}

/// The formulas of a reference by their designs, as in MetricReference::formulas. A table has none.
std::map<std::string, const Value*> written_formulas(const Value& written, const Sweep& sweep,
                                                     Diagnostics& diagnostics) {
  if (written.is_scalar()) return {{"", &written}};
  if (!written.is_map() || written.find("file") || design_parameter(sweep.paths).empty()) return {};

  std::set<std::string> known{"file"};
  for (const Point& point : sweep.points) known.insert(design_of_point(point, sweep.paths));
  for (const Variant& variant : sweep.variants)  // `exclude` may have removed all points of a design
    if (variant.parameter == kDesignPath) known.insert(variant.value);
  known.erase("");

  std::map<std::string, const Value*> formulas;
  for (const Value::Entry& entry : written.entries) {
    if (!known.contains(entry.key)) {
      diagnostics.error(entry.at, fmt::format("`{}` is neither a design nor `file`", entry.key),
                        suggestion(entry.key, std::vector(known.begin(), known.end())));
    } else if (!entry.value.is_scalar()) {
      params_detail::wrong_type(entry.value, "a formula", diagnostics);
    } else {
      formulas.emplace(entry.key, &entry.value);
    }
  }
  return formulas;
}

ReferenceValues table_values(const Value& written, const MetricSpec& metric, const Sweep& sweep, const SweepPlan& plan,
                             FileReport& report, Diagnostics& diagnostics) {
  const std::size_t errors = diagnostics.count();
  ReferenceFile table;
  if (written.is_map()) {
    ReferenceFile::params().read(written, &table, diagnostics);
  } else {
    params_detail::wrong_type(written, "a formula, `{ DESIGN: formula }` or `{ file: FILE }`", diagnostics);
  }
  if (diagnostics.count() > errors) return {};

  try {
    return read_reference_table(*read_input(sweep.file.parent_path() / table.file).text, metric, plan, report);
  } catch (const InputError& error) {
    diagnostics.error(written.at, error.what());
  } catch (const TableError& error) {
    diagnostics.error(written.at, fmt::format("{}: {}", table.file, error.what()));
  }
  return {};
}

/// Returns the reference as the plan's presentation stores it. It is incomplete if errors were reported.
nlohmann::ordered_json stored_reference(const Value::Entry& entry, const MetricSpec& metric, const Sweep& sweep,
                                        const SweepPlan& plan, Diagnostics& diagnostics) {
  const std::size_t errors = diagnostics.count();
  const std::map<std::string, const Value*> formulas = written_formulas(entry.value, sweep, diagnostics);
  nlohmann::ordered_json stored{{"metric", metric.name}, {"name", entry.key}, {"is_formula", !formulas.empty()}};

  ReferenceValues values;
  FileReport report;
  if (formulas.empty() && diagnostics.count() == errors)
    values = table_values(entry.value, metric, sweep, plan, report, diagnostics);

  for (const auto& [design, formula] : formulas) {
    stored["formulas"][design] = formula->text;
    stored["unit"] = metric.unit;
    try {
      const ReferenceValues own = formula_values(formula->text, design, metric, sweep, report.warnings);
      if (own.empty() && formulas.size() > 1) report.warnings.push_back("it has no value for the design " + design);
      values.insert(values.end(), own.begin(), own.end());
    } catch (const ExpressionError& error) {
      diagnostics.error(
          formula->at, fmt::format("`{}`: {}", formula->text, error.what()),
          formula->text.ends_with(".csv") ? fmt::format("for a table, write `{{ file: {} }}`", formula->text) : "");
    }
  }

  const Value* file = entry.value.find("file");
  if (values.empty() && diagnostics.count() == errors)
    report.warnings.insert(report.warnings.begin(), "it has a value at no point");
  for (const auto* texts : {&report.warnings, &report.notes})
    for (const std::string& text : *texts)
      diagnostics.warn("input_file", fmt::format("the reference `{}` of `{}`: {}", entry.key, metric.name, text),
                       {{"file", file ? file->text : sweep.file.string()}});

  stored["values"] = values;
  if (file) stored["file"] = file->text;
  return stored;
}

/// Returns null after reporting an error.
const MetricSpec* referenced_metric(const Value::Entry& entry, const Sweep& sweep, Diagnostics& diagnostics) {
  const auto metric = std::ranges::find(sweep.metrics, entry.key, &MetricSpec::name);
  if (metric == sweep.metrics.end()) {
    std::vector<std::string> names(sweep.metrics.size());
    std::ranges::transform(sweep.metrics, names.begin(), &MetricSpec::name);
    diagnostics.error(
        entry.at, fmt::format("`{}` is not among the `metrics`", entry.key),
        names.empty() ? fmt::format("add `metrics: {{ {}: PATH }}`", entry.key) : suggestion(entry.key, names));
  } else if (metric->shape != MetricShape::number && metric->shape != MetricShape::verdict) {
    diagnostics.error(entry.at, fmt::format("`{}` is a series", entry.key),
                      "expected a metric that is a single number");
  } else if (!entry.value.is_map() || entry.value.find("file")) {
    diagnostics.error(entry.value.at, "a reference needs a name",
                      "expected such as `{ theory: 2 * count }` or `{ paper: { file: published.csv } }`");
  } else {
    return &*metric;
  }
  return nullptr;
}

}  // namespace

void read_references(const Sweep& sweep, SweepPlan& plan, Diagnostics& diagnostics) {
  if (!sweep.references.is_map())
    params_detail::wrong_type(sweep.references, "a map of `metric: { name: formula }`", diagnostics);

  auto all = nlohmann::ordered_json::array();
  for (const Value::Entry& of_metric : sweep.references.entries) {
    const MetricSpec* metric = referenced_metric(of_metric, sweep, diagnostics);
    if (!metric) continue;

    for (const Value::Entry& entry : of_metric.value.entries)
      all.push_back(stored_reference(entry, *metric, sweep, plan, diagnostics));
  }
  if (!all.empty()) plan.present("references", all);
}

std::vector<std::filesystem::path> reference_files(const SweepPlan& plan) {
  if (plan.references.empty()) return {};

  std::vector<std::filesystem::path> files;
  const auto presentation = parse_json<nlohmann::ordered_json>(plan.presentation);
  for (const auto& each : presentation.at("references"))
    if (each.contains("file")) files.push_back(std::filesystem::path(plan.folder) / each.value("file", ""));
  return files;
}

}  // namespace conclave
