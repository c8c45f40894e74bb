#include "tools/sweep/design/limit_rule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "tools/sweep/design/completion_bound.hpp"
#include "tools/sweep/design/design.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/design/unit_conversion.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

template <>
struct ParamType<LimitTarget> {
  static std::string name() { return "map of `metric: bound`"; }
  static std::string schema() { return R"({"type":"object","additionalProperties":{"type":"string"}})"; }
  static std::optional<LimitTarget> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_map()) params_detail::wrong_type(value, R"(a map such as `{ p99: "< 100ms" }`)", diagnostics);
    return LimitTarget{value};
  }
  static Value write(const LimitTarget& target) { return target.written; }
};

const ParamTable& LimitSection::params() {
  static const auto table =
      Params<LimitSection>()
          .add("highest", &LimitSection::highest, "the parameter whose highest value that meets the target is sought")
          .add("lowest", &LimitSection::lowest, "the parameter whose lowest such value is sought, instead of `highest`")
          .add("target", &LimitSection::target,
               R"(bounds for metrics, as in `{ p99: "< 100ms" }`; by default the scenario's `expect`. )"
               "A run must also pass its checks, and be neither incomplete nor saturated unless the completed share "
               "has a bound")
          .add("share", &LimitSection::share, "the share of the runs at a value that must meet the target");
  return table;
}

namespace {

std::optional<LimitRule::Bound> read_limit_bound(const Value::Entry& entry, const Sweep& sweep,
                                                 Diagnostics& diagnostics) {
  const auto metric = std::ranges::find(sweep.metrics, entry.key, &MetricSpec::name);
  if (metric == sweep.metrics.end() || metric->shape > MetricShape::list) {
    std::vector<std::string> names;
    for (const MetricSpec& each : sweep.metrics)
      if (each.shape <= MetricShape::list) names.push_back(each.name);
    diagnostics.error(entry.at, fmt::format("`{}` is not among the `metrics` that are single numbers", entry.key),
                      suggestion(entry.key, names));
    return std::nullopt;
  }

  std::string bound = entry.value.text;
  std::erase(bound, ' ');
  const std::string relation = bound.substr(0, bound.find_first_not_of("<>="));
  const std::optional<Quantity> quantity = parse_quantity(bound.substr(relation.size()));
  if (!quantity || (relation != "<" && relation != "<=" && relation != ">" && relation != ">=")) {
    params_detail::wrong_type(entry.value, R"(a bound such as `"< 100ms"` or `">= 99%"`)", diagnostics);
    return std::nullopt;
  }

  const bool plain = quantity->kind == Quantity::Kind::integer || quantity->kind == Quantity::Kind::number;
  std::optional<double> factor = plain ? 1 : unit_factor(base_unit(quantity->kind), metric->unit);
  if (plain && metric->unit == "ns") factor.reset();
  if (!factor)
    diagnostics.error(entry.value.at, fmt::format("`{}` has no unit that can be converted to {}, the unit of `{}`",
                                                  entry.value.text, metric->unit, entry.key));
  if (plain && quantity->number() > 1 && is_share_metric(*metric))
    diagnostics.error(entry.value.at, fmt::format("`{}` is a share, so it is never above 1", entry.key),
                      fmt::format("did you mean `{}%`?", entry.value.text));

  return LimitRule::Bound{entry.key, relation, quantity->number() / factor.value_or(1)};
}

}  // namespace

bool LimitRule::is_met_by(const RunRecord& run) const {
  if (!run.ok() || run.verdict != "pass") return false;
  PointCaveats caveats;
  caveats.add(stored_verdict(run));
  if (needs_all_work && caveats.incomplete + caveats.saturated > 0) return false;

  if (bounds.empty()) return run.missed_expectations.empty();
  return std::ranges::all_of(bounds, [&](const Bound& bound) {
    const auto metric = std::ranges::find(run.metrics, bound.metric, &Metric::name);
    if (metric == run.metrics.end()) return false;
    if (metric->value == bound.value) return bound.relation.ends_with('=');
    return (metric->value < bound.value) == bound.relation.starts_with('<');
  });
}

LimitRule read_limit(const LimitSection& section, const Value& written, const Sweep& sweep, Diagnostics& diagnostics) {
  LimitRule rule{.lowest = section.lowest.has_value(), .share = section.share.value()};
  if (section.highest.has_value() == section.lowest.has_value()) {
    diagnostics.error(written.at, "`limit` needs either `highest` or `lowest`", "expected the name of a parameter");
    return rule;
  }

  const Value& name = *written.find(rule.lowest ? "lowest" : "highest");
  rule.parameter = resolve_parameter(name.text, sweep.paths).value_or("");
  const auto unordered = std::ranges::find_if(sweep.points, [&](const Point& point) {
    return !point.find(rule.parameter) || !parse_quantity(*point.find(rule.parameter));
  });
  if (rule.parameter.empty())
    diagnostics.error(name.at, unknown_parameter(name.text, sweep.paths), "list its values under `parameters`");
  else if (unordered != sweep.points.end())
    diagnostics.error(name.at, fmt::format("`{}` is not a number at the point {}", name.text, unordered->text()));
  if (sweep.sampled.size() > 1 && std::ranges::count(sweep.sampled, rule.parameter) > 0)
    diagnostics.error(name.at,
                      fmt::format("`{}` is sampled together with other parameters, so it has no limit", name.text),
                      "list its values in a `grid`");

  if (rule.share == 0) diagnostics.error(written.find("share")->at, "`share` must be more than 0%");
  if (sweep.until)
    diagnostics.error(written.at, "`limit` needs the same seeds at every value, which `until` would not give it",
                      "remove `until`, and set `repetitions`");

  for (const Value::Entry& entry : section.target.written.entries) {
    if (auto bound = read_limit_bound(entry, sweep, diagnostics)) rule.bounds.push_back(std::move(*bound));
    rule.target += fmt::format("{}{} {}", rule.target.empty() ? "" : " and ", entry.key, entry.value.text);
  }
  rule.needs_all_work = std::ranges::none_of(rule.bounds, [&](const LimitRule::Bound& bound) {
    return bound.relation.starts_with('>') &&
           is_completed_share(*std::ranges::find(sweep.metrics, bound.metric, &MetricSpec::name));
  });
  return rule;
}

nlohmann::ordered_json limit_rule_json(const LimitRule& rule) {
  auto bounds = nlohmann::ordered_json::array();
  for (const auto& [metric, relation, value] : rule.bounds)
    bounds.push_back({{"metric", metric}, {"relation", relation}, {"value", value}});
  return {{"parameter", rule.parameter},
          {"lowest", rule.lowest},
          {"share", rule.share},
          {"target", rule.target},
          {"needs_all_work", rule.needs_all_work},
          {"bounds", std::move(bounds)}};
}

LimitRule limit_rule_of(const nlohmann::ordered_json& stored) {
  LimitRule rule{stored.at("parameter"), stored.at("lowest"), stored.at("share"), {}, stored.at("target")};
  rule.needs_all_work = stored.value("needs_all_work", false);  // earlier releases chose their runs without it
  for (const auto& bound : stored.at("bounds"))
    rule.bounds.push_back({bound.at("metric"), bound.at("relation"), bound.at("value")});
  return rule;
}

}  // namespace conclave
