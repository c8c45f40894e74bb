#include "tools/sweep/settings/held_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "core/derivation.hpp"
#include "core/options/quantity.hpp"
#include "core/options/unheld_options.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/sweep/sensitivity/settings.hpp"
#include "tools/sweep/settings/derived_stacks.hpp"
#include "tools/sweep/settings/hold_warnings.hpp"

namespace conclave {

namespace {

/// The forms of a group in whole scenarios.
SettingForms forms_of_group(const SettingForms& scenario, const std::string& name) {
  const auto named = [&](const Value* document) -> const Value* {
    if (!document) return nullptr;
    for (const Value& group : document->find("agents")->items)
      if (group.find("group")->text == name) return &group;
    return nullptr;
  };
  return {named(scenario.written), named(scenario.loaded), named(scenario.derived)};
}

/// False if an override could change the value's meaning, as it does for a file name from an included file.
bool can_be_restated(const Value& value) {
  return value.is_scalar() && (parse_quantity(value.text) || value.text.find_first_of("./") == std::string::npos);
}

/// The overrides that give one point the options of its reference.
class HeldPoint {
 public:
  /// `reference` has whole scenarios, and `stated` is the document of the point's scenario.
  HeldPoint(const SettingForms& reference, const DerivedStacks& derived, const Scenario& scenario, const Value& stated)
      : derived_(derived) {
    for (const GroupSection& group : scenario.groups) {
      const SettingForms from = forms_of_group(reference, group.name);
      const SettingForms own = forms_of_group({&stated, &scenario.resolved, nullptr}, group.name);
      const auto hold = [&](std::string_view kind, const auto& chosen) {
        hold_section(fmt::format("agents.{}.{}", group.name, chosen.name),
                     {*find_component(kind, chosen.name)->params, chosen.name, chosen.derive != nullptr},
                     forms_below(from, chosen.name), forms_below(own, chosen.name));
      };
      for (const LayerCatalog::Chosen& layer : group.layers) hold(LayerKind::kName, layer);
      hold(ProtocolKind::kName, group.protocol);
    }
  }

  const std::vector<std::string>& overrides() const { return overrides_; }
  const HoldWarnings::HeldValues& values() const { return values_; }

 private:
  struct Section {
    const ParamTable& table;
    /// The name is empty for a section within a component's options. Such a section describes work or data, such as a
    /// job, so only its derived values are held.
    std::string_view component;
    bool derives;  ///< The point could derive another value for an option that has its default at the reference.
  };

  void hold_section(const std::string& path, const Section& section, const SettingForms& reference,
                    const SettingForms& point) {
    const auto& [table, component, derives] = section;
    if (!reference.derived || !reference.derived->is_map()) return;
    if (point.written && !point.written->is_map() && point.written->kind != Value::Kind::null) return;

    Value held = Value::map();
    for (const ParamTable::Param& param : table.params()) {
      const SettingForms from = forms_below(reference, param.name), own = forms_below(point, param.name);
      if (!from.derived || !from.derived->is_scalar() || !derived_.find(path + "." + param.name)) continue;
      const bool is_derived = !is_same(from.loaded, from.derived);
      if (is_stated(table, param.name, point)) continue;
      if (component.empty() ? !is_derived : !may_hold(component, param.name)) continue;
      if (!is_derived && !is_same(from.loaded, own.loaded)) {
        if (!is_stated(table, param.name, reference)) continue;  // The default follows from the point's other options.
      } else if (!is_derived && !derives) {
        continue;
      }
      held.set(param.name, *from.derived);
      values_[path + "." + param.name] = from.derived->text;
    }
    add_overrides(path, std::move(held), point.written);

    for (const ParamTable::Param& param : table.params()) {
      const SettingForms from = forms_below(reference, param.name), own = forms_below(point, param.name);
      if (!own.loaded || !own.loaded->is_map()) continue;
      if (param.section)
        hold_section(path + "." + param.name, {*param.section, {}, false}, from, own);
      else if (const ComponentInfo* embedded = find_component(ProtocolKind::kName, param.name))
        hold_section(path + "." + param.name, {*embedded->params, param.name, true}, from, own);
    }
  }

  /// One override for the whole section keeps commands short, but it must repeat what the point states there.
  void add_overrides(const std::string& path, Value held, const Value* stated) {
    if (held.entries.empty()) return;
    if (stated && !std::ranges::all_of(stated->entries, can_be_restated, &Value::Entry::value)) {
      for (const Value::Entry& option : held.entries)
        overrides_.push_back(fmt::format("{}.{}={}", path, option.key, flow_text(option.value)));
      return;
    }
    if (stated) held.entries.insert(held.entries.begin(), stated->entries.begin(), stated->entries.end());
    overrides_.push_back(fmt::format("{}={}", path, flow_text(held)));
  }

  /// An option can also be stated under a second name.
  static bool is_stated(const ParamTable& table, const std::string& option, const SettingForms& section) {
    return std::ranges::any_of(table.params(), [&](const ParamTable::Param& param) {
      return (param.name == option || param.same_as == option) && forms_below(section, param.name).written;
    });
  }

  static bool is_same(const Value* a, const Value* b) { return a && b && same_value(*a, *b); }

  const DerivedStacks& derived_;  ///< These are the stacks of the reference.
  std::vector<std::string> overrides_;
  HoldWarnings::HeldValues values_;
};

}  // namespace

bool may_hold(std::string_view component, std::string_view option) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, component);
  if (!info) info = find_component(LayerKind::kName, component);
  return !is_unheld_option(info ? std::string_view(info->family) : std::string_view(), option);
}

std::string hold_options(Campaign& campaign) {
  const Sweep& sweep = campaign.sweep;
  if (!sweep.hold) return {};

  const HoldRule& rule = *sweep.hold;
  std::map<std::size_t, std::vector<std::size_t>> held_by_reference;
  for (std::size_t point = 0; point < sweep.points.size(); point++)
    if (rule.references[point] != point) held_by_reference[rule.references[point]].push_back(point);

  HoldWarnings warnings(campaign);
  for (const auto& [reference, points] : held_by_reference) {
    const Loaded loaded = campaign.load(reference, 0);
    std::string problem = loaded.errors;
    const Value stated = loaded.scenario ? campaign.stated(reference) : Value();
    const auto derived =
        loaded.scenario ? derive_stacks(*loaded.scenario, stated, sweep.time_limit, problem) : std::nullopt;
    if (!loaded.scenario || !derived)
      return fmt::format("{}:{}:{}: error: `hold`: the reference point {} cannot run:\n{}{}", sweep.file.string(),
                         rule.at.line, rule.at.column, sweep.points[reference].text(), problem,
                         problem.ends_with('\n') ? "" : "\n");

    for (const std::size_t point : points) {
      const Loaded own = campaign.load(point, 0);
      if (!own.scenario) continue;  // Its runs are refused.
      const HeldPoint held({&stated, &loaded.scenario->resolved, &derived->document}, *derived, *own.scenario,
                           campaign.stated(point));
      campaign.plan.held[sweep.points[point].key()] = held.overrides();
      warnings.add(point, reference, held.values());
    }
  }

  campaign.plan.present("warnings", warnings.texts());
  return {};
}

}  // namespace conclave
