#include "tools/sweep/design/variant_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "simulator/scenario/document/override.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

namespace {

std::string path_of_setting(const std::string& setting) {
  return setting.substr(0, setting.find('='));
}

std::size_t scalars_in(const Value& value) {
  std::size_t count = value.is_scalar() ? 1 : 0;
  for (const Value& item : value.items) count += scalars_in(item);
  for (const Value::Entry& entry : value.entries) count += scalars_in(entry.value);
  return count;
}

/// Whether the setting gives a value to this path, which may lie within its own.
bool gives_value_to(const std::string& setting, const std::string& path) {
  const std::string own = path_of_setting(setting);
  if (!path.starts_with(own) || own.ends_with("[+]")) return false;

  Value document = Value::map();
  Diagnostics problems;
  apply_override(document, "own" + setting.substr(own.size()), {}, problems);
  const std::size_t before = scalars_in(document);
  apply_override(document, "own" + path.substr(own.size()) + "=", {}, problems);
  return scalars_in(document) < before;
}

bool overrides_setting(const std::string& later, const std::string& earlier) {
  const std::string path = path_of_setting(later), parent = path.substr(0, path.rfind('.'));
  if (path.ends_with("workload.rate") || path.ends_with("workload.every"))
    return gives_value_to(earlier, parent + ".rate") || gives_value_to(earlier, parent + ".every");
  return gives_value_to(earlier, path);
}

/// Examines one point for each combination of variants and paths.
void warn_of_overridden_settings(const Sweep& sweep, Diagnostics& diagnostics) {
  const SweepPlan plan{.fixed = sweep.fixed, .variants = sweep.variants};
  std::set<std::string> seen, warnings;
  for (const Point& point : sweep.points) {
    std::string combination;
    for (const auto& [path, value] : point.parameters)
      combination +=
          fmt::format("{}={}\n", path, std::ranges::count(sweep.variants, path, &Variant::parameter) > 0 ? value : "");
    if (!seen.insert(combination).second) continue;

    const std::vector<std::string> applied = plan.settings(point);
    for (const Variant& variant : sweep.variants) {
      if (!variant.applies_to(point)) continue;
      const std::vector<std::string> own = variant.settings_at(point);
      for (const std::string& setting : own)
        for (auto later = std::ranges::find(applied, setting); later != applied.end(); ++later)
          if (std::ranges::count(own, *later) == 0 && overrides_setting(*later, setting))
            warnings.insert(fmt::format("`{}` overrides a value that the {} `{}` gives in `{}`",
                                        path_of_setting(*later), variant.parameter, variant.value,
                                        path_of_setting(setting)));
    }
  }

  for (const std::string& warning : warnings) diagnostics.warn("no_effect", warning);
}

void check_variables(const Variant& variant, const Sweep& sweep, Diagnostics& diagnostics) {
  for (std::size_t i = 0; i < variant.settings.size(); i++) {
    const std::string value = shown_value(variant.settings[i].substr(variant.settings[i].find('=') + 1));
    const auto names_it = [&](const std::string& path) { return value.starts_with("$" + path) && variant.uses(path); };
    if (value.starts_with('$') && std::ranges::none_of(sweep.paths, names_it))
      diagnostics.error(variant.places[i], fmt::format("`{}` names no parameter of this sweep", value),
                        suggestion(value.substr(1), sweep.paths));
  }
}

void check_against_parameter(const Variant& variant, const Sweep& sweep, std::size_t parameter,
                             Diagnostics& diagnostics) {
  const std::string& path = sweep.paths[parameter];
  if (variant.uses(path)) return;

  std::set<std::string> values;
  for (const Point& point : sweep.points)
    if (const std::string* value = point.find(path); value && variant.applies_to(point)) values.insert(*value);
  const auto sibling_uses = [&](const Variant& other) {
    return other.parameter == variant.parameter && other.uses(path);
  };
  if (values.size() > 1 && std::ranges::any_of(sweep.variants, sibling_uses))
    diagnostics.warn("no_effect",
                     fmt::format("the {} `{}` does not use `${}`", variant.parameter, variant.value, path));

  const bool sets_it = path == kScenarioPath ? !variant.scenario.empty()
                                             : std::ranges::count(variant.settings, path, path_of_setting) > 0;
  if (sets_it && !values.empty() && path != variant.parameter)
    diagnostics.error(sweep.path_places[parameter],
                      fmt::format("`{}` is set by the {} `{}` already", path, variant.parameter, variant.value));
}

}  // namespace

void check_variants(const Sweep& sweep, Diagnostics& diagnostics) {
  for (const Variant& variant : sweep.variants) {
    check_variables(variant, sweep, diagnostics);
    for (std::size_t i = 0; i < sweep.paths.size(); i++) check_against_parameter(variant, sweep, i, diagnostics);
  }
  if (!sweep.variants.empty()) warn_of_overridden_settings(sweep, diagnostics);
}

}  // namespace conclave
