#include "tools/sweep/design/presentation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/component.hpp"
#include "core/options/quantity.hpp"
#include "core/text/json.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "tools/sweep/design/design.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/design/unit_conversion.hpp"
#include "tools/sweep/design/wait_metrics.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/statistics/point_groups.hpp"

namespace conclave {

template <>
struct ParamType<AxisList> {
  static std::string name() { return "name, section, or list of these"; }
  static std::string schema() {
    const std::string one = R"({"type":"string"},)" + AxisSection::params().schema();
    return fmt::format(R"({{"anyOf":[{0},{{"type":"array","items":{{"anyOf":[{0}]}}}}]}})", one);
  }
  static std::optional<AxisList> read(const Value& value, Diagnostics& diagnostics) {
    AxisList list;
    for (const Value& item : value.is_list() ? value.items : std::vector{value}) {
      AxisSection& axis = list.axes.emplace_back(AxisSection{.of = item.text, .at = item.at});
      if (!item.is_scalar()) AxisSection::params().read(item, &axis, diagnostics);
    }
    return list;
  }
  static Value write(const AxisList&) { return {}; }
};

const ParamTable& AxisSection::params() {
  static const auto table =
      Params<AxisSection>()
          .require("of", &AxisSection::of, "name of a metric or a parameter")
          .add("label", &AxisSection::label, "title of the axis, without its unit")
          .add("unit", &AxisSection::unit, "unit to convert to, such as `ms`, `kB`, `%` or `tasks/min`")
          .add("log", &AxisSection::log, "logarithmic scale; by default if the values span a factor of 50")
          .add("min", &AxisSection::min, "lower end, in `unit`")
          .add("max", &AxisSection::max, "upper end, in `unit`")
          .add("target", &AxisSection::target, "a value to mark with a line, in `unit`");
  return table;
}

const ParamTable& FigureSection::params() {
  static const auto table =
      Params<FigureSection>()
          .add("name", &FigureSection::name, "selects it in `conclave report --figure`; by default its number from 1")
          .add("title", &FigureSection::title, "text above the figure")
          .add("x", &FigureSection::x,
               "a parameter or metric, or an `axis` section; by default the first numeric parameter. A time series "
               "gives a "
               "timeline, a histogram its distribution, and a sampled parameter a scatter plot")
          .add("y", &FigureSection::y,
               "metrics or `axis` sections, each with its own panel; by default all that `metrics` names. The parts of "
               "a latency give stacked bars")
          .add("colour", &FigureSection::colour,
               "a metric or an `axis` section for a heat map, whose `x` and `y` are parameters")
          .add("along", &FigureSection::along, "the parameter that varies along a line if `x` is a metric")
          .add("series", &FigureSection::series, "the parameter that selects colour and marker; by default `design`")
          .add("panels", &FigureSection::panels, "a parameter with a panel for each of its values")
          .add("where", &FigureSection::where, "the points to draw, as in `--where`")
          .add(
              "marks", &FigureSection::marks,
              "the marks of points to draw, among `saturated`, `failed`, `incomplete`, `missing` and `not_counted`; by "
              "default all")
          .add("columns", &FigureSection::columns, "panels in a row; 1 fits a paper's column, and more its page",
               {.least = 1, .most = 4});
  return table;
}

namespace {

/// Returns the main figure that has the metric's name and path, if there is one.
std::optional<MainFigure> main_figure_of(const MetricSpec& metric) {
  for (const MainFigure& figure : all_main_figures())
    if (figure.name == metric.name && figure.path == metric.path) return figure;
  return std::nullopt;
}

/// `label` is the sweep file's, or null.
nlohmann::ordered_json presented_metric(const MetricSpec& metric, const Value* label) {
  const std::optional<MainFigure> figure = main_figure_of(metric);
  return {{"name", metric.name},
          {"label", label    ? label->text
                    : figure ? figure->label
                             : metric.name},
          {"path", metric.path},
          {"share", is_share_metric(metric)},
          {"median", metric.median},
          {"shape", name_of(metric.shape)},
          {"converted", metric.factor != 1},
          {"optional", metric.optional}};
}

class PresentationReader {
 public:
  using Tree = nlohmann::ordered_json;

  PresentationReader(const Sweep& sweep, Diagnostics& diagnostics) : sweep_(sweep), diagnostics_(diagnostics) {}

  Tree labelled(const Value& labels) {
    Tree out{{"metrics", Tree::array()}, {"labels", Tree::object()}, {"figures", Tree::array()}};
    if (!labels.is_map()) params_detail::wrong_type(labels, "a map of `name: text`", diagnostics_);
    for (const auto& [name, at, label] : labels.entries)
      if (ParamType<std::string>::read(label, diagnostics_) && !metric(name))
        out["labels"][parameter(name, at, true)] = label.text;
    for (const auto& [name, at, label] : labels.entries)
      if (const auto path = resolve_parameter(name, sweep_.paths);
          path && metric(name) && (*path == name || !out["labels"].contains(*path)))
        diagnostics_.error(at, fmt::format("`{}` is both a metric and the parameter `{}`", name, *path),
                           "label the parameter by its whole path, or rename the metric");

    for (const MetricSpec& each : sweep_.metrics) {
      out["metrics"].push_back(presented_metric(each, labels.is_map() ? labels.find(each.name) : nullptr));
      if (const std::optional<LatencyPart> part = latency_part_of(each, sweep_.metrics))
        out["metrics"].back().update({{"part_of", part->whole}, {"whole_label", part->label}, {"part", part->part}});
    }
    if (!sweep_.sampled.empty()) out["sampled"] = sweep_.sampled;
    if (sweep_.limit) out["limit"] = limit_rule_json(*sweep_.limit);
    return out;
  }

  Tree figure(const FigureSection& section, const Value& written) {
    const std::string name = section.name.value_or(std::to_string(names_.size() + 1));
    if (!names_.insert(name).second) diagnostics_.error(written.at, fmt::format("two figures are named `{}`", name));
    if (section.x.axes.size() > 1) diagnostics_.error(section.x.axes[1].at, "a figure has one `x`");

    Tree out{{"name", name}};
    if (section.title) out["title"] = *section.title;
    if (section.columns) out["columns"] = *section.columns;
    if (section.where) out["where"] = selection(*written.find("where"));
    if (section.marks) out["marks"] = marks(*section.marks, written.find("marks")->at);
    if (std::ranges::any_of(section.y.axes, [this](const AxisSection& y) { return first_part(y.of); })) {
      out["bars"] = bars(section, written);
      return out;
    }

    for (const AxisSection& each : section.x.axes) out["x"] = axis(each, true);
    for (const AxisSection& each : section.y.axes) out["y"].push_back(axis(each, !section.colour.axes.empty()));
    for (const AxisSection& each : section.colour.axes) out["colour"] = axis(each, false);

    std::set<std::string> used;
    if (out.contains("x") && out["x"].contains("parameter")) used.insert(out["x"].value("parameter", ""));
    if (section.along && !used.empty())
      diagnostics_.error(written.find("along")->at, "`along` has no effect, because `x` is a parameter");
    for (const char* key : {"along", "series", "panels"}) {
      const Value* value = written.find(key);
      if (!value) continue;
      const std::string path = parameter(value->text, value->at, false);
      if (!used.insert(path).second) diagnostics_.error(value->at, fmt::format("the figure uses `{}` twice", path));
      out[key] = path;
    }

    if (!diagnostics_.empty()) return out;
    if (section.colour.axes.empty()) {
      check_shapes(out, written);
    } else {
      check_heat_map(out, written);
    }
    return out;
  }

 private:
  /// The first part of the latency that `metrics` lists under this name; null if there is none.
  const MetricSpec* first_part(const std::string& whole) const {
    for (const MetricSpec& each : sweep_.metrics)
      if (const auto part = latency_part_of(each, sweep_.metrics); part && part->whole == whole) return &each;
    return nullptr;
  }

  /// The axis of a figure that has the parts of a latency among its `y`.
  Tree bars(const FigureSection& section, const Value& written) {
    AxisSection y = section.y.axes.front();
    if (section.y.axes.size() > 1) {
      diagnostics_.error(y.at, "the parts of a latency need a figure of their own", "name only them as `y`");
      return {};
    }
    for (const char* key : {"x", "colour", "along", "series", "panels"})
      if (const Value* value = written.find(key))
        diagnostics_.error(value->at, fmt::format("`{}` has no effect, because each point has a bar", key),
                           "select points with `where`");
    if (y.log || y.min || y.max || y.target)
      diagnostics_.error(y.at, "the axis of stacked bars takes only a `label` and a `unit`");

    const std::string whole = std::exchange(y.of, first_part(y.of)->name);
    Tree out = axis(y, false);
    out["metric"] = whole;
    return out;
  }

  const std::vector<std::string>& marks(const std::vector<std::string>& names, Location at) {
    const std::vector<std::string> known{"saturated", "failed", "incomplete", "missing", "not_counted"};
    for (const std::string& name : names)
      if (std::ranges::count(known, name) == 0)
        diagnostics_.error(at, fmt::format("unknown mark `{}`", name), suggestion(name, known));
    return names;
  }

  /// A parameter counts as a number.
  MetricShape shape_of(const Tree& axis) const {
    const MetricSpec* spec = axis.contains("metric") ? metric(axis.value("metric", "")) : nullptr;
    return !spec || spec->shape == MetricShape::verdict ? MetricShape::number : spec->shape;
  }

  /// Rejects what web/src/figure/view.js cannot draw. A list with one entry is a number, so lists suit any figure.
  void check_shapes(const Tree& figure, const Value& written) {
    using enum MetricShape;
    const auto error = [&](const std::string& problem, const std::string& hint) {
      diagnostics_.error(written.at, problem, hint);
    };

    std::set<MetricShape> shapes, available;
    const Tree x = figure.value("x", Tree::object()), ys = figure.value("y", Tree::array());
    if (!x.empty()) shapes.insert(shape_of(x));
    for (const Tree& y : ys) shapes.insert(shape_of(y));
    for (const MetricSpec& each : sweep_.metrics) available.insert(each.shape == verdict ? number : each.shape);

    if (shapes.contains(histogram) && !ys.empty())
      return error("a distribution has its histogram as `x`, and no `y`", "for example `{ x: latencies }`");
    if (shapes.contains(steps) && shapes.contains(number))
      return error("the figure mixes a time series with single numbers",
                   "a timeline has time series as `x` and `y`; `mean(PATH)` makes a number of one");
    if (shapes.contains(list) && shapes.contains(number))
      diagnostics_.warn("mixed_figure", fmt::format("the figure `{}` can be drawn only if its list has a single entry",
                                                    figure.value("name", "")));

    const bool has_numbers = sweep_.metrics.empty() || available.contains(number) || available.contains(list);
    const bool of_numbers =
        shapes.empty() ? sweep_.metrics.empty() || available.contains(number) : shapes.contains(number);
    if (of_numbers && sweep_.paths.empty()) return error("a figure needs `designs` or `parameters`", "");
    if (of_numbers && !has_numbers) error("the figure needs a metric that is a single number", "");
    if (!of_numbers && figure.contains("along")) error("`along` has no effect, because the figure draws series", "");
    if ((shapes.contains(steps) || shapes.contains(histogram)) && figure.contains("marks"))
      error("`marks` has no effect, because a curve has no markers", "");
    if (ys.empty() && shapes.contains(steps) && std::ranges::count(sweep_.metrics, steps, &MetricSpec::shape) < 2)
      error("a timeline needs a second time series as its `y`", "add one to `metrics`");
  }

  /// Gives each design its own panel, and requires at most one point in each cell.
  void check_heat_map(Tree& figure, const Value& written) {
    const Tree x = figure.value("x", Tree::object()), ys = figure.value("y", Tree::array());
    if (!x.contains("parameter") || ys.size() != 1 || !ys.front().contains("parameter") || x == ys.front() ||
        written.find("colour")->items.size() > 1 || shape_of(figure.at("colour")) != MetricShape::number)
      return diagnostics_.error(
          written.at,
          "a heat map has two parameters as `x` and `y`, and one metric that is a single number as `colour`");

    for (const char* key : {"x", "y"})
      for (const char* option : {"log", "min", "max", "target"})
        if ((key == std::string_view("x") ? x : ys.front()).contains(option))
          diagnostics_.error(written.find(key)->at,
                             fmt::format("`{}` has no effect, because a heat map has a cell for each value", option));
    if (figure.at("colour").contains("target"))
      diagnostics_.error(written.find("colour")->at, "`target` has no effect, because a colour has no line");
    if (figure.contains("series"))
      diagnostics_.error(written.find("series")->at, "a heat map has no `series`", "use `panels`");

    std::vector<std::string> cell{x.at("parameter"), ys.front().at("parameter")};
    if (const std::string design = design_parameter(sweep_.paths);
        !design.empty() && !figure.contains("panels") && std::ranges::count(cell, design) == 0)
      figure["panels"] = design;
    cell.push_back(figure.value("panels", ""));

    std::string unconditional;
    const Where where = Where::parse(figure.value("where", ""), sweep_.paths, unconditional).value_or(Where());
    std::vector<std::size_t> points = all_points(sweep_.points.size());
    std::erase_if(points, [&](std::size_t point) { return !where.has(sweep_.points[point], point); });
    for (const std::string& path : PointSelection{sweep_.points, sweep_.paths, points}.free_parameters(cell))
      diagnostics_.error(written.at, fmt::format("the points of one cell differ in `{}`", path),
                         "select one value with `where`, or use `panels`");
  }

  const MetricSpec* metric(const std::string& name) const {
    const auto found = std::ranges::find(sweep_.metrics, name, &MetricSpec::name);
    return found == sweep_.metrics.end() ? nullptr : &*found;
  }

  std::vector<std::string> metric_names() const {
    std::vector<std::string> names(sweep_.metrics.size());
    std::ranges::transform(sweep_.metrics, names.begin(), &MetricSpec::name);
    return names;
  }

  /// Returns the path of the named parameter, or the name itself after an error.
  std::string parameter(const std::string& name, Location at, bool or_metric) {
    if (const std::optional<std::string> path = resolve_parameter(name, sweep_.paths)) return *path;

    std::vector<std::string> names = or_metric ? metric_names() : std::vector<std::string>();
    for (const std::string& path : sweep_.paths) names.push_back(short_parameter_name(path, sweep_.paths));
    diagnostics_.error(
        at,
        fmt::format("`{}` names no {}parameter of this sweep, or more than one", name, or_metric ? "metric or " : ""),
        suggestion(name, names));
    return name;
  }

  std::string selection(const Value& written) {
    std::string problem;
    if (std::optional<Where> where = Where::parse(written.text, sweep_.paths, problem)) {
      problem = "no point matches";
      for (std::size_t i = 0; i < sweep_.points.size() && !problem.empty(); i++)
        if (where->has(sweep_.points[i], i)) problem.clear();
      for (const std::string& absent : where->absent_values(sweep_.points)) problem = absent;
      if (!where->apply_to_points({}).empty()) problem = "a figure selects points, not runs";
    }
    if (!problem.empty()) diagnostics_.error(written.at, "`where`: " + problem);
    return written.text;
  }

  /// Returns nothing unless all values of the parameter are quantities.
  std::optional<std::string> unit_of_parameter(const std::string& path) const {
    Quantity::Kind kind{};
    for (const Point& point : sweep_.points) {
      const std::string* value = point.find(path);
      const std::optional<Quantity> quantity = value ? parse_quantity(*value) : std::nullopt;
      if (value && !quantity) return std::nullopt;
      if (quantity) kind = std::max(kind, quantity->kind);
    }
    return base_unit(path.ends_with("workload.rate") ? Quantity::Kind::rate : kind);
  }

  Tree axis(const AxisSection& section, bool may_be_parameter) {
    const auto error = [&](const std::string& problem, const std::string& hint) {
      diagnostics_.error(section.at, problem, hint);
    };

    Tree out = Tree::object();
    std::optional<std::string> unit;
    const MetricSpec* spec = metric(section.of);
    if (may_be_parameter && (!spec || resolve_parameter(section.of, sweep_.paths))) {
      const std::string path = parameter(section.of, section.at, true);
      out["parameter"] = path;
      unit = unit_of_parameter(path);
    } else if (spec) {
      out["metric"] = spec->name;
      unit = spec->shape == MetricShape::histogram ? "ns" : spec->unit;
    } else {
      error(fmt::format("`{}` is not among the `metrics`", section.of), suggestion(section.of, metric_names()));
      return out;
    }

    if (!unit && (section.unit || section.log == true || section.min || section.max || section.target))
      error(fmt::format("the values of `{}` are not numbers", section.of), "such an axis takes only a `label`");
    if (unit && section.unit) {
      const std::optional<double> factor = unit_factor(*unit, *section.unit);
      if (!factor)
        error(
            fmt::format("`{}` has the unit `{}`, which cannot be converted to `{}`", section.of, *unit, *section.unit),
            "");
      out.update({{"unit", *section.unit}, {"factor", factor.value_or(1)}});
    }

    if (unit && !section.unit && has_dimension(*unit) && (section.max || section.min > Factor{}))
      error("`min` and `max` need a `unit`", fmt::format("add such as `unit: {}`", *unit));
    if (unit && !section.unit && section.target && (has_dimension(*unit) || (spec && is_share_metric(*spec))))
      error("`target` needs a `unit`", fmt::format("add such as `unit: {}`", *unit == "1" ? "\"%\"" : *unit));
    if (section.target) out["target"] = section.target->value();
    if (section.max && section.min.value_or(Factor{}) >= *section.max)
      error("`max` must be above `min` and above 0", "");
    if (section.log == true && section.min == Factor{}) error("a logarithmic axis cannot begin at 0", "");
    if (section.log == true && section.target == Factor{}) error("a logarithmic axis has no `target` at 0", "");

    if (section.label) out["label"] = *section.label;
    if (section.log) out["log"] = *section.log;
    if (section.min) out["min"] = section.min->value();
    if (section.max) out["max"] = section.max->value();
    return out;
  }

  const Sweep& sweep_;
  Diagnostics& diagnostics_;
  std::set<std::string> names_;  ///< the names of the figures so far
};

}  // namespace

std::string read_presentation(const Value& document, const std::vector<FigureSection>& figures, const Sweep& sweep,
                              Diagnostics& diagnostics) {
  PresentationReader reader(sweep, diagnostics);
  const Value* labels = document.find("labels");
  nlohmann::ordered_json out = reader.labelled(labels ? *labels : Value::map());
  for (std::size_t i = 0; i < figures.size(); i++)
    out["figures"].push_back(reader.figure(figures[i], document.find("figures")->items[i]));
  return json_line(out);
}

void add_declared_figures(Sweep& sweep) {
  auto presentation = parse_json<nlohmann::ordered_json>(sweep.presentation);
  for (const ComponentInfo& component : all_components()) {
    if (component.kind != OutcomeKind::kName || component.built_in) continue;
    const std::vector<MainFigure> figures = figures_of_outcome(component.name);
    for (const MainFigure& figure : figures) presentation[kDeclaredFigures].push_back(main_figure_json(figure));
    if (figures.empty()) presentation[kOutcomesWithoutFigures].push_back(component.name);
  }

  if (std::ranges::any_of(sweep.metrics, &MetricSpec::optional))
    for (const MetricSpec& metric : default_metrics({})) {
      if (std::ranges::count(sweep.metrics, metric.name, &MetricSpec::name) > 0) continue;
      sweep.metrics.push_back(metric);
      presentation["metrics"].push_back(presented_metric(metric, nullptr));
    }
  sweep.presentation = json_line(presentation);
}

bool is_share_metric(const MetricSpec& metric) {
  if (metric.optional) return main_figure_of(metric).value_or(MainFigure()).share;
  const bool flag = metric.shape == MetricShape::verdict || metric.path.ends_with(".saturated");
  return !metric.arithmetic && metric.unit == "1" && (flag || metric.path.ends_with("_share"));
}

bool converts_units(const std::string& presentation) {
  if (presentation.empty()) return false;
  const auto metrics = parse_json<nlohmann::ordered_json>(presentation).at("metrics");
  return std::any_of(metrics.begin(), metrics.end(),
                     [](const auto& metric) { return metric.value("converted", false); });
}

}  // namespace conclave
