#include "sweep/presentation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/json.hpp"
#include "core/quantity.hpp"
#include "sweep/design.hpp"
#include "sweep/paths.hpp"
#include "sweep/where.hpp"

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
          .add("max", &AxisSection::max, "upper end, in `unit`");
  return table;
}

const ParamTable& FigureSection::params() {
  static const auto table =
      Params<FigureSection>()
          .add("name", &FigureSection::name, "selects it in `conclave report --figure`; by default its number from 1")
          .add("title", &FigureSection::title, "text above the figure")
          .add("x", &FigureSection::x,
               "a parameter or metric, or an `axis` section; by default the first numeric parameter")
          .add("y", &FigureSection::y,
               "metrics or `axis` sections, each with its own panel; by default the first 6 metrics")
          .add("along", &FigureSection::along, "the parameter that varies along a line if `x` is a metric")
          .add("series", &FigureSection::series, "the parameter that selects colour and marker; by default `design`")
          .add("panels", &FigureSection::panels, "a parameter with a panel for each of its values")
          .add("where", &FigureSection::where, "the points to draw, as in `--where`")
          .add("columns", &FigureSection::columns, "panels in a row; 1 fits a paper's column, and more its page",
               {.least = 1, .most = 4});
  return table;
}

namespace {

/// One of a unit, as in `ms` or `tasks/min`; nothing for a word such as `messages`.
std::optional<Quantity> one_of_unit(const std::string& unit) {
  return parse_quantity("1" +
                        (unit == "µs" ? "us" : unit.substr(unit.find('/') == std::string::npos ? 0 : unit.find('/'))));
}

bool has_dimension(const std::optional<Quantity>& quantity) {
  using Kind = Quantity::Kind;
  return quantity && quantity->kind != Kind::integer && quantity->kind != Kind::number &&
         quantity->kind != Kind::probability;
}

/// The size of the unit `to` in the unit `from`; nothing if they measure different things.
std::optional<double> unit_factor(const std::string& from, const std::string& to) {
  const std::optional<Quantity> a = one_of_unit(from), b = one_of_unit(to);
  if (!has_dimension(a) && !has_dimension(b)) return to == "%" && from != "%" ? 0.01 : 1;
  if (!a || !b || a->kind != b->kind) return std::nullopt;
  const auto numerator = [](const std::string& unit) { return unit.substr(0, unit.find('/')); };
  const std::optional<double> above = a->kind == Quantity::Kind::rate ? unit_factor(numerator(from), numerator(to)) : 1;
  return above ? std::optional(*above * b->number() / a->number()) : std::nullopt;
}

/// The unit of Quantity::number().
std::string base_unit(Quantity::Kind kind) {
  for (const char* unit : {"ns", "B", "bps", "f", "1/s"})
    if (one_of_unit(unit).value_or(Quantity{}).kind == kind) return unit;
  return "1";
}

/// The short names of the default metrics would be misread.
std::string default_label(const MetricSpec& metric) {
  if (metric.name == "latency" && metric.path == "performance.latency_ns.mean") return "mean latency";
  if (metric.name == "messages" && metric.path == "performance.messages_per_unit") return "messages per unit";
  return metric.name;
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
      const Value* label = labels.is_map() ? labels.find(each.name) : nullptr;
      out["metrics"].push_back({{"name", each.name},
                                {"label", label ? label->text : default_label(each)},
                                {"path", each.path},
                                {"share", !each.arithmetic && each.unit == "1" && each.path.ends_with("_share")}});
    }
    return out;
  }

  Tree figure(const FigureSection& section, const Value& written) {
    const std::string name = section.name.value_or(std::to_string(names_.size() + 1));
    if (!names_.insert(name).second) diagnostics_.error(written.at, fmt::format("two figures are named `{}`", name));
    if (sweep_.paths.empty()) diagnostics_.error(written.at, "a figure needs `designs` or `parameters`");
    if (section.x.axes.size() > 1) diagnostics_.error(section.x.axes[1].at, "a figure has one `x`");
    Tree out{{"name", name}};
    for (const AxisSection& each : section.x.axes) out["x"] = axis(each, true);
    for (const AxisSection& each : section.y.axes) out["y"].push_back(axis(each, false));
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
    if (section.title) out["title"] = *section.title;
    if (section.columns) out["columns"] = *section.columns;
    if (section.where) out["where"] = selection(*written.find("where"));
    return out;
  }

 private:
  const MetricSpec* metric(const std::string& name) const {
    const auto found = std::ranges::find(sweep_.metrics, name, &MetricSpec::name);
    return found == sweep_.metrics.end() ? nullptr : &*found;
  }

  std::vector<std::string> metric_names() const {
    std::vector<std::string> names(sweep_.metrics.size());
    std::ranges::transform(sweep_.metrics, names.begin(), &MetricSpec::name);
    return names;
  }

  /// The name itself after an error.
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

  /// Nothing unless all values are quantities.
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

  Tree axis(const AxisSection& section, bool horizontal) {
    const auto error = [&](const std::string& problem, const std::string& hint) {
      diagnostics_.error(section.at, problem, hint);
    };
    Tree out = Tree::object();
    std::optional<std::string> unit;
    const MetricSpec* spec = metric(section.of);
    if (horizontal && (!spec || resolve_parameter(section.of, sweep_.paths))) {
      const std::string path = parameter(section.of, section.at, true);
      out["parameter"] = path;
      unit = unit_of_parameter(path);
    } else if (spec) {
      out["metric"] = spec->name;
      unit = spec->unit;
    } else {
      error(fmt::format("`{}` is not among the `metrics`", section.of), suggestion(section.of, metric_names()));
      return out;
    }
    if (!unit && (section.unit || section.log == true || section.min || section.max))
      error(fmt::format("the values of `{}` are not numbers", section.of), "such an axis takes only a `label`");
    if (unit && section.unit) {
      const std::optional<double> factor = unit_factor(*unit, *section.unit);
      if (!factor)
        error(
            fmt::format("`{}` has the unit `{}`, which cannot be converted to `{}`", section.of, *unit, *section.unit),
            "");
      out.update({{"unit", *section.unit}, {"factor", factor.value_or(1)}});
    }
    if (unit && !section.unit && has_dimension(one_of_unit(*unit)) && (section.max || section.min > Factor{}))
      error("`min` and `max` need a `unit`", fmt::format("add such as `unit: {}`", *unit));
    if (section.max && section.min.value_or(Factor{}) >= *section.max)
      error("`max` must be above `min` and above 0", "");
    if (section.log == true && section.min == Factor{}) error("a logarithmic axis cannot begin at 0", "");
    if (section.label) out["label"] = *section.label;
    if (section.log) out["log"] = *section.log;
    if (section.min) out["min"] = section.min->value();
    if (section.max) out["max"] = section.max->value();
    return out;
  }

  const Sweep& sweep_;
  Diagnostics& diagnostics_;
  std::set<std::string> names_;  ///< of the figures so far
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

}  // namespace conclave
