#include "tools/sweep/storage/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/scenario/document/override.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "tools/sweep/design/axis.hpp"
#include "tools/sweep/design/paths.hpp"

namespace conclave {

namespace {

bool sets_seed(const std::string& setting) {
  return setting.starts_with("seed=");
}

/// The point's `--set` options, without the seed, which `--seed` gives.
std::string set_options(const SweepPlan& plan, const Point& point) {
  std::string options;
  for (const std::string& setting : plan.settings(point))
    if (!sets_seed(setting)) options += " --set " + shell_word(setting);
  return options;
}

}  // namespace

std::optional<double> MetricReference::at(const Point& point) const {
  const auto found = values.find(point.key());
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

std::optional<double> relative_deviation(double result, double expected) {
  return expected == 0 ? std::nullopt : std::optional((result - expected) / std::abs(expected));
}

void SweepPlan::present(std::string text) {
  presentation = std::move(text);
  const auto parts = parse_json<nlohmann::ordered_json>(presentation.empty() ? "{}" : presentation);
  sampled = parts.value("sampled", std::vector<std::string>());
  limit = parts.contains("limit") ? std::optional(limit_rule_of(parts.at("limit"))) : std::nullopt;
  entry_names = parts.value("entry_names", entry_names);
  warnings = parts.value("warnings", std::vector<std::string>());

  references.clear();
  for (const auto& each : parts.value("references", nlohmann::ordered_json::array())) {
    references.push_back({each.at("metric"), each.at("name"), each.at("is_formula")});
    references.back().formulas = each.value("formulas", std::map<std::string, std::string>());
    references.back().unit = each.value("unit", "");
    for (const auto& entry : each.at("values")) references.back().values[entry.at(0).get<std::string>()] = entry.at(1);
  }
}

void SweepPlan::present(const std::string& key, const nlohmann::ordered_json& part) {
  auto parts = parse_json<nlohmann::ordered_json>(presentation);
  parts[key] = part;
  present(json_line(parts));
}

std::string SweepPlan::scenario_of(const Point& point) const {
  for (const Variant& variant : variants)
    if (!variant.scenario.empty() && variant.applies_to(point))
      return or_shipped(folder, variant.scenario).lexically_normal().string();

  const std::string* own = point.find(kScenarioPath);
  if (!own) return provenance.scenario;
  Diagnostics ignored;
  const std::optional<Value> name = parse_yaml(*own, ignored);
  return or_shipped(folder, name && name->is_scalar() ? name->text : *own).lexically_normal().string();
}

std::string SweepPlan::current_spelling(const std::string& value) const {
  return revision < 3 ? unquoted_parameter(value) : value;
}

std::uint64_t SweepPlan::first_seed(std::size_t point) const {
  const std::string* own = revision > 1 && point < points.size() ? points[point].find(kSeedPath) : nullptr;
  return own ? read_seed(*own).value_or(provenance.first_seed) : provenance.first_seed;
}

std::optional<std::uint64_t> SweepPlan::repetition_of(std::size_t point, std::uint64_t seed) const {
  const std::uint64_t first = first_seed(point);
  const bool planned = repetitions == 0 ? seed >= first : seed - first < repetitions;  // seeds wrap around at 2^64
  return planned ? std::optional(seed - first) : std::nullopt;
}

std::vector<std::string> SweepPlan::settings(const Point& point) const {
  std::vector<std::string> all = stated_settings(point);
  if (const auto own = held.empty() ? held.end() : held.find(point.key()); own != held.end())
    all.insert(all.end(), own->second.begin(), own->second.end());
  return all;
}

std::vector<std::string> SweepPlan::stated_settings(const Point& point) const {
  std::vector<std::string> all = fixed;
  for (const Variant& variant : variants)
    if (variant.applies_to(point))
      for (std::string& setting : variant.settings_at(point)) all.push_back(std::move(setting));

  for (const Point::Parameter& parameter : point.parameters) {
    const auto consumes = [&](const Variant& variant) {
      return variant.parameter == parameter.path || variant.uses(parameter.path);
    };
    if (parameter.path != kScenarioPath && std::ranges::none_of(variants, consumes))
      all.push_back(fmt::format("{}={}", parameter.path, parameter.value));
  }
  return revision > 1 ? general_to_specific(std::move(all)) : all;
}

std::string reproduce_command(const SweepPlan& plan, const Point& point) {
  return fmt::format("{} run {}{}", program_name(), shell_word(plan.scenario_of(point)), set_options(plan, point));
}

std::string reproduce_command(const SweepPlan& plan, const RunRecord& run) {
  return fmt::format("{} run {} --seed {}{}", program_name(), shell_word(plan.scenario_of(plan.points[run.point])),
                     run.seed, set_options(plan, plan.points[run.point]));
}

std::vector<std::string> warnings_of_earlier_revision(const SweepPlan& plan, const RunRecord& run) {
  const std::vector<std::string> settings = plan.settings(plan.points[run.point]);
  std::vector<std::string> warnings;
  if (std::any_of(settings.begin(), settings.end(), overrides_include))
    warnings.emplace_back("an earlier version ignored the override of `include`");
  if (plan.revision > 1) return warnings;

  const auto seed = std::find_if(settings.rbegin(), settings.rend(), sets_seed);
  if (seed != settings.rend() && *seed != fmt::format("seed={}", plan.provenance.first_seed))
    warnings.push_back(fmt::format("an earlier version ignored `{}` and ran seed {}", *seed, run.seed));
  if (general_to_specific(settings) != settings)
    warnings.emplace_back("an earlier version let a general parameter overwrite a more specific one");
  return warnings;
}

}  // namespace conclave
