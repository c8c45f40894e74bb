#include "tools/sweep/settings/setting_differences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "core/assert.hpp"
#include "core/options/quantity.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

struct DifferingSetting {
  /// The order in which the line names settings.
  enum class Kind : std::uint8_t { choice, timer, size, other };

  std::string path;
  std::string range{};
  Kind kind = Kind::other;
  double ratio = 1;  ///< The largest value divided by the smallest.
};

/// Formats one end of a range. Unlike a scenario, it writes 2100ms as 2.1s.
std::string range_end_text(const Quantity& quantity) {
  std::string shown = quantity.kind == Quantity::Kind::size ? rounded_bytes(quantity.steps)
                      : quantity.kind == Quantity::Kind::duration
                          ? rounded(Duration(static_cast<std::int64_t>(quantity.steps)))
                          : text(quantity);
  std::erase(shown, ' ');
  return shown;
}

DifferingSetting describe_difference(const std::string& path, const std::set<std::string>& values) {
  using Kind = DifferingSetting::Kind;
  CONCLAVE_ASSERT(values.size() > 1);
  DifferingSetting setting{path};
  std::vector<Quantity> quantities;
  std::vector<std::string> alternatives;
  for (const std::string& value : values) {
    if (const std::optional<Quantity> quantity = parse_quantity(value))
      quantities.push_back(*quantity);
    else if (!value.empty())
      alternatives.push_back(value);
  }

  if (!quantities.empty()) {
    const auto [low, high] = std::ranges::minmax(quantities, {}, &Quantity::number);
    const std::string from = range_end_text(low), to = range_end_text(high);
    alternatives.push_back(low == high ? from : from == to ? text(low) + " to " + text(high) : from + " to " + to);
    if (high.kind == Quantity::Kind::duration) setting.kind = Kind::timer;
    if (high.kind == Quantity::Kind::size) setting.kind = Kind::size;
    setting.ratio = high.number() / std::max(low.number(), 1.0);
  } else if (!values.contains("true") && !values.contains("false")) {
    setting.kind = Kind::choice;
  }

  if (values.contains("")) alternatives.emplace_back("not set");
  setting.range = join_text(alternatives, " or ");
  return setting;
}

/// The shortest end of a setting's path that no other one has.
std::string distinct_path_end(const std::string& path, const std::vector<DifferingSetting>& all) {
  for (std::size_t dot = path.rfind('.'); dot != std::string::npos && dot > 0; dot = path.rfind('.', dot - 1)) {
    const auto ends_alike = [&](const DifferingSetting& each) { return ("." + each.path).ends_with(path.substr(dot)); };
    if (std::ranges::count_if(all, ends_alike) == 1) return path.substr(dot + 1);
  }
  return path;
}

/// Takes `agents.GROUP.` off the path of an option, so that the line names it once for all groups.
std::string path_within_group(const std::string& path) {
  return path.substr(path.find('.', path.find('.') + 1) + 1);
}

/// The last name in a stack such as `[signed, pbft]`.
std::string protocol_in_stack(const std::string& stack) {
  const std::string names = stack.substr(0, stack.find_last_not_of(" ]") + 1);
  return names.substr(names.find_last_of(" [,") + 1);
}

/// Says what `hold` can do about the differences.
std::string hold_remedy(const std::vector<DifferingSetting>& all, const HoldAdvice& advice, const SweepPlan& plan) {
  if (std::ranges::none_of(all, may_hold_setting, &DifferingSetting::path))
    return "they must fit the group or the workload, so `hold` leaves them";
  if (advice.environmental().empty()) return "these points have different stacks or stated options";
  if (!plan.held.empty()) return "`hold` keeps them equal only among points with the same reference";

  const std::optional<HoldAdvice::Choice> choice = advice.choose(plan);
  if (!choice) return "state them to keep them equal";

  std::vector<std::string> others;
  for (const DifferingSetting& setting : all)
    if (std::ranges::count(choice->equalised, setting.path, path_within_group) == 0)
      others.push_back(distinct_path_end(setting.path, all));

  const bool needs_quotes = choice->condition.find_first_of(":#") != std::string::npos;
  return fmt::format("`hold: {}` keeps them equal{}{}{}",
                     needs_quotes ? flow_text(Value::scalar(choice->condition, true)) : choice->condition,
                     advice.has_several_configurations() ? " among points with the same stacks and options" : "",
                     others.empty() ? "" : ", except ", join_text(others, ", "));
}

}  // namespace

void SettingDifferences::add(std::size_t number, const PointSettings& point) {
  advice_.add(number, point);

  ProtocolByGroup protocols;
  for (const PointSetting& setting : point.settings)
    if (setting.path.ends_with(".stack")) protocols[setting.path] = protocol_in_stack(setting.value);
  SpreadByPath& spreads = systems_[protocols];
  for (const PointSetting& setting : point.settings) {
    if (setting.origin == kStatedOrigin) continue;
    Spread& spread = spreads[setting.path];
    spread.values.insert(setting.value);
    spread.is_derived = spread.is_derived || setting.origin == kDerivedOrigin;
    spread.can_apply = spread.can_apply || std::ranges::count(point.unreachable, setting.path) == 0;
  }

  agent_counts_.insert(point.agents);
  agents_per_host_max_ = std::max(agents_per_host_max_, point.agents_per_host_max);
  points_++;
  if (point.agents_per_host_max > 1) points_with_shared_hosts_++;
}

std::map<std::string, std::set<std::string>> SettingDifferences::differing() const {
  std::map<std::string, std::set<std::string>> protocols_of_group, found;
  for (const auto& [protocols, spreads] : systems_)
    for (const auto& [group, protocol] : protocols) protocols_of_group[group].insert(protocol);

  std::map<ProtocolByGroup, SpreadByPath> comparable;
  for (const auto& [protocols, spreads] : systems_) {
    ProtocolByGroup varied = protocols;
    std::erase_if(varied, [&](const auto& entry) { return protocols_of_group.at(entry.first).size() == 1; });
    for (const auto& [path, spread] : spreads) {
      Spread& joint = comparable[varied][path];
      joint.values.insert(spread.values.begin(), spread.values.end());
      joint.is_derived = joint.is_derived || spread.is_derived;
      joint.can_apply = joint.can_apply || spread.can_apply;
    }
  }

  for (const auto& [protocols, spreads] : comparable)
    for (const auto& [path, spread] : spreads)
      if (spread.is_derived && spread.can_apply && spread.values.size() > 1)
        found[path_within_group(path)].insert(spread.values.begin(), spread.values.end());
  return found;
}

std::string SettingDifferences::derived_note(const SweepPlan& plan) const {
  constexpr std::size_t kNamedMax = 6;
  std::vector<DifferingSetting> all;
  for (const auto& [path, values] : differing()) all.push_back(describe_difference(path, values));
  if (all.empty()) return {};
  std::ranges::stable_sort(all, {}, [](const DifferingSetting& each) { return std::pair(each.kind, -each.ratio); });

  std::vector<std::string> named;
  for (const DifferingSetting& setting : all)
    if (named.size() < kNamedMax) named.push_back(distinct_path_end(setting.path, all) + " " + setting.range);
  return fmt::format("derived settings differ between the points: {}{}; {}", join_text(named, ", "),
                     all.size() > named.size() ? fmt::format(" and {} more", all.size() - named.size()) : "",
                     hold_remedy(all, advice_, plan));
}

std::string SettingDifferences::hosts_note() const {
  CONCLAVE_ASSERT(points_with_shared_hosts_ <= points_);
  if (points_with_shared_hosts_ == 0 || agent_counts_.size() == 1) return {};
  return fmt::format(
      "agents share hosts at {} of {} points, up to {} on one host; if each needs its own, give the platform {} hosts",
      points_with_shared_hosts_, points_, agents_per_host_max_, *agent_counts_.rbegin());
}

std::vector<std::string> setting_notes(const Store& store, const SweepPlan& plan, const Where& where) {
  if (plan.points.size() < 2) return {};
  if (!plan.presentation.empty() && parse_json<nlohmann::json>(plan.presentation).contains("sensitivity")) return {};

  SettingDifferences differences;
  store.each_point_settings([&](std::size_t point, const std::string& stored) {
    if (where.has(plan.points.at(point), point)) differences.add(point, PointSettings::from_text(stored));
  });
  std::vector<std::string> notes{differences.derived_note(plan), differences.hosts_note()};
  std::erase(notes, "");
  return notes;
}

}  // namespace conclave
