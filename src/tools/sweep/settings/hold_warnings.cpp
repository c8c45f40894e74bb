#include "tools/sweep/settings/hold_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/derivation.hpp"
#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/sweep/design/equal_points.hpp"
#include "tools/sweep/settings/derived_stacks.hpp"

namespace conclave {

namespace {

/// Each examined point needs a child process whenever the sweep is loaded.
constexpr std::size_t kExaminedPointsMax = 100;
constexpr std::size_t kHoldWarningsMax = 8;

/// How the stacks and stated options of a point differ from those of its reference, in the groups that both have.
class StackDifference {
 public:
  StackDifference(const Value& point, const Value& reference) {
    for (const Value& own : point.find("agents")->items)
      for (const Value& other : reference.find("agents")->items)
        if (own.find("group")->text == other.find("group")->text) compare_group(own, other);
  }

  /// These overrides give the reference the stacks and options of the point.
  const std::vector<std::string>& overrides() const { return overrides_; }
  /// The text is empty if there is no difference.
  std::string text() const { return join_text(statements_, ", "); }

 private:
  static Value below(const Value& map, const std::string& key) {
    const Value* found = map.is_map() ? map.find(key) : nullptr;
    return found && found->kind != Value::Kind::null ? *found : Value::map();
  }

  void compare_group(const Value& own, const Value& other) {
    const Value stack = below(own, "stack");
    std::vector<std::string> keys{"stack"};
    for (const Value& name : stack.is_list() ? stack.items : std::vector{stack}) keys.push_back(name.text);

    for (const std::string& key : keys) {
      if (same_value(below(own, key), below(other, key))) continue;
      overrides_.push_back(fmt::format("agents.{}.{}={}", own.find("group")->text, key, flow_text(below(own, key))));
      name_statements(key, below(own, key), below(other, key));
    }
  }

  void name_statements(const std::string& key, const Value& own, const Value& other) {
    constexpr std::size_t kQuotedBytesMax = 60;
    if (same_value(own, other)) return;

    if (own.is_map() && other.is_map()) {
      for (const Value* side : {&own, &other})
        for (const Value::Entry& entry : side->entries)
          if (side == &own || !own.find(entry.key))
            name_statements(entry.key, below(own, entry.key), below(other, entry.key));
    } else if (own.is_map() && own.entries.empty()) {
      statements_.insert(fmt::format("the default of `{}`", key));
    } else {
      statements_.insert(fmt::format("`{}: {}`", key, cut_off(flow_text(own), kQuotedBytesMax)));
    }
  }

  std::vector<std::string> overrides_;
  std::set<std::string> statements_;
};

std::optional<DerivedStacks> derive_changed(const Campaign& campaign, std::size_t point,
                                            const std::vector<std::string>& changes) {
  const Point& chosen = campaign.sweep.points[point];
  Overrides overrides{.set = campaign.plan.stated_settings(chosen), .seed = campaign.seed(point, 0)};
  overrides.set.insert(overrides.set.end(), changes.begin(), changes.end());

  const ScenarioText& source = campaign.scenarios.at(campaign.plan.scenario_of(chosen));
  const Loaded loaded = source.load(overrides);
  if (!loaded.scenario) return std::nullopt;

  std::string ignored;
  return derive_stacks(*loaded.scenario, source.stated(overrides), campaign.sweep.time_limit, ignored);
}

std::string replaced_values(const DerivedStacks& own, const HoldWarnings::HeldValues& held) {
  ValueKeys keys;
  std::set<std::string> replaced;
  for (const auto& [path, value] : held) {
    const PointSetting* setting = own.find(path);
    if (!setting || (!setting->value.empty() && keys.of(setting->value) == keys.of(value))) continue;
    replaced.insert(fmt::format("`{}` is {} instead of {}", path.substr(path.rfind('.') + 1), value,
                                setting->value.empty() ? "unset" : setting->value));
  }
  return join_text(replaced, ", ");
}

}  // namespace

void HoldWarnings::add(std::size_t point, std::size_t reference, const HeldValues& held) {
  if (held.empty()) return;
  const StackDifference difference(campaign_.stated(point), campaign_.stated(reference));
  const std::string cause = difference.text(), key = join_text(difference.overrides(), "\n");
  if (cause.empty() || warned_.contains(key) || !seen_.emplace(reference, key).second) return;

  if (examined_ == kExaminedPointsMax || texts_.size() == kHoldWarningsMax) {
    unexamined_++;
    return;
  }
  examined_++;

  // Options can be invalid in the reference's environment. The point's own environment may then explain a value too.
  std::optional<DerivedStacks> own = derive_changed(campaign_, reference, difference.overrides());
  const bool is_certain = own.has_value();
  if (!own) own = derive_changed(campaign_, point, {});

  const std::string replaced = own ? replaced_values(*own, held) : "";
  if (replaced.empty()) return;
  warned_.insert(key);
  texts_.push_back(
      fmt::format("`hold` replaces values that {}follow from {} at {}: {}; to keep them, remove `hold`, or name only "
                  "parameters of the environment in it",
                  is_certain ? "" : "may ", cause, campaign_.sweep.points[point].text(), replaced));
}

std::vector<std::string> HoldWarnings::texts() const {
  std::vector<std::string> all = texts_;
  if (unexamined_ > 0)
    all.push_back(fmt::format(
        "`hold` may replace values that follow from the stacks or stated options of {}; they were not examined",
        counted(unexamined_, "further point")));
  return all;
}

}  // namespace conclave
