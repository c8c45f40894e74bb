#include "tools/sweep/settings/hold_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/assert.hpp"
#include "core/options/quantity.hpp"
#include "core/text/join_text.hpp"
#include "tools/sweep/settings/held_options.hpp"
#include "tools/sweep/settings/setting_option.hpp"
#include "tools/sweep/statistics/point_groups.hpp"

namespace conclave {

bool may_hold_setting(std::string_view path) {
  const auto [component, option] = component_and_option(path);
  return may_hold(component, option) && !option_derived_for_each_agent(component, option);
}

void HoldAdvice::add(std::size_t point, const PointSettings& settings) {
  CONCLAVE_ASSERT(agents_of_point_.empty() || agents_of_point_.rbegin()->first < point);
  agents_of_point_[point] = settings.agents;

  Values stated, others;
  for (const PointSetting& setting : settings.settings) {
    if (!setting.is_of_stack()) continue;
    if (setting.origin == kStatedOrigin) {
      stated[setting.path] = setting.value;
    } else if (may_hold_setting(setting.path)) {
      others[setting.path] = setting.value;
    }
  }
  configurations_[stated][others].push_back(point);
}

std::set<std::string> HoldAdvice::environmental() const {
  std::set<std::string> paths;
  for (const auto& [configuration, tunings] : configurations_) {
    Values first;
    for (const auto& [values, points] : tunings)
      for (const auto& [path, value] : values)
        if (first.try_emplace(path, value).first->second != value) paths.insert(path);
  }
  return paths;
}

std::size_t HoldAdvice::most_demanding_point() const {
  std::tuple<double, std::uint32_t, std::size_t> most{};
  for (const auto& [configuration, tunings] : configurations_) {
    if (tunings.size() == 1) continue;
    for (const auto& [values, points] : tunings) {
      double timers_ns = 0;
      for (const auto& [path, value] : values)
        if (const auto quantity = parse_quantity(value); quantity && quantity->kind == Quantity::Kind::duration)
          timers_ns += quantity->number();

      for (const std::size_t point : points) most = std::max(most, {timers_ns, agents_of_point_.at(point), point});
    }
  }
  return std::get<2>(most);
}

std::optional<HoldAdvice::Choice> HoldAdvice::try_condition(const Sweep& design, const std::string& condition) const {
  Diagnostics ignored;
  const std::optional<HoldRule> rule = read_hold(Value::scalar(condition), design, ignored);
  if (!rule) return std::nullopt;

  Choice choice{condition, environmental()};
  for (const auto& [configuration, tunings] : configurations_) {
    // A reference can lack settings, because the search for a limit has skipped it.
    std::set<std::size_t> references;
    for (const auto& [values, points] : tunings)
      for (const std::size_t point : points) references.insert(rule->references.at(point));
    std::erase_if(references, [&](std::size_t point) { return !agents_of_point_.contains(point); });
    if (references.empty()) continue;

    // All references must belong to this configuration, and have the same values.
    const auto held = std::ranges::find_if(
        tunings, [&](const auto& tuning) { return std::ranges::includes(tuning.second, references); });
    if (held == tunings.end()) return std::nullopt;

    for (const auto& [path, value] : held->first)
      if (value.empty() || value.starts_with('[')) choice.equalised.erase(path);
  }
  return choice.equalised.empty() ? std::nullopt : std::optional(choice);
}

std::optional<HoldAdvice::Choice> HoldAdvice::choose(const SweepPlan& plan) const {
  if (environmental().empty()) return std::nullopt;
  Sweep design;
  design.paths = plan.paths;
  design.points = plan.points;

  std::set<std::string> varied;
  for (const auto& [configuration, tunings] : configurations_) {
    std::vector<std::size_t> own;
    for (const auto& [values, points] : tunings) own.insert(own.end(), points.begin(), points.end());
    for (const std::string& path : PointSelection{plan.points, plan.paths, own}.free_parameters({}))
      varied.insert(path);
  }

  std::vector<std::string> tests;
  for (const auto& [path, value] : plan.points.at(most_demanding_point()).parameters) {
    if (!varied.contains(path)) continue;
    tests.push_back(fmt::format("{} = {}", short_parameter_name(path, plan.paths), shown_value(value)));
    if (std::optional<Choice> choice = try_condition(design, tests.back())) return choice;
  }
  return tests.size() > 1 ? try_condition(design, join_text(tests, " and ")) : std::nullopt;
}

}  // namespace conclave
