#include "tools/sweep/sensitivity/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "core/derivation.hpp"
#include "core/options/quantity.hpp"
#include "core/setting_scope.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/groups/per_agent.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

const ParamTable& VariedSetting::params() {
  static const auto table =
      Params<VariedSetting>()
          .require("path", &VariedSetting::path, "path of the setting, as in the points that change it")
          .require("value", &VariedSetting::value, "its value in the unchanged scenario")
          .add("origin", &VariedSetting::origin, "where that value comes from: `stated`, `default` or `derived`")
          .add("skipped", &VariedSetting::skipped, "why no point changes it");
  return table;
}

const ParamTable& SensitivitySection::params() {
  static const auto table =
      Params<SensitivitySection>()
          .require("metric", &SensitivitySection::metric,
                   "name of the entry of `metrics` by which the settings are ranked")
          .add("higher_is_better", &SensitivitySection::higher_is_better, "names of the metrics that should be high")
          .require("settings", &SensitivitySection::settings, "the settings to rank");
  return table;
}

SettingForms forms_below(const SettingForms& forms, std::string_view key) {
  const auto below = [key](const Value* map) { return map && map->is_map() ? map->find(key) : nullptr; };
  return {below(forms.written), below(forms.loaded), below(forms.derived)};
}

namespace {

/// A longer list is data, such as a table of tasks, and would multiply the number of runs.
constexpr std::size_t kVariedItemsMax = 8;
/// A description gives only the length of a list whose text is longer.
constexpr std::size_t kDescribedListBytesMax = 400;

SettingForms forms_of_item(const SettingForms& forms, std::size_t i) {
  const auto item = [i](const Value* list) { return list && i < list->items.size() ? &list->items[i] : nullptr; };
  return {item(forms.written), item(forms.loaded), item(forms.derived)};
}

/// Multiplies a quantity, or all quantities of a list. A positive one never becomes 0, which often has its own meaning.
std::optional<Value> scaled_setting(Value value, double factor, bool whole) {
  for (Value& item : value.items) {
    std::optional<Value> scaled = scaled_setting(item, factor, whole);
    if (!scaled) return std::nullopt;
    item = *std::move(scaled);
  }
  if (!value.items.empty()) return value;

  std::optional<Quantity> quantity = parse_quantity(value.text);
  if (quantity && quantity->kind == Quantity::Kind::integer && !whole) quantity = parse_quantity(value.text + ".0");
  if (!quantity) return std::nullopt;

  const auto steps = static_cast<double>(quantity->steps);
  if (steps == 0) return value;
  const double most = quantity->kind == Quantity::Kind::probability ? steps / quantity->number() : 0x1p62;
  quantity->steps = static_cast<std::uint64_t>(std::round(std::clamp(steps * factor, 1.0, most)));
  return Value::scalar(text(*quantity));
}

class SettingLister {
 public:
  /// Without a factor, the list describes the scenario, and also has the settings that cannot be varied.
  explicit SettingLister(std::optional<double> factor) : factor_(factor) {}

  std::vector<VariedSetting> list(const SettingForms& scenario) && {
    const SettingScope root(*scenario.derived, &ScenarioSection::params());
    visit_keys("", {"platform"}, ScenarioSection::params(), scenario, root);
    std::erase_if(settings_, [this](const VariedSetting& setting) {
      const auto is = [&](const char* ending) { return setting.path.ends_with(ending); };
      const auto endings = {"latency", "round_trips", "bandwidth", "upload", "download", "speed", "file"};
      return setting.value.empty() || (factor_ && std::ranges::none_of(endings, is));
    });

    if (!factor_) visit_keys("", {"network", "stop_at"}, ScenarioSection::params(), scenario, root);
    visit_keys("", {"crypto"}, ScenarioSection::params(), scenario, root);

    const SettingForms groups = forms_below(scenario, "agents");
    for (std::size_t i = 0; i < groups.derived->items.size(); i++) visit_group(forms_of_item(groups, i), root);
    for (const char* key : {"faults", "outages"})
      if (const Value* entries = forms_below(scenario, key).written)
        for (std::size_t i = 0; i < entries->items.size(); i++)
          visit_fault(fmt::format("{}[{}].", key, i), entries->items[i], root);

    // A sweep has its own seeds, and a key that the loader ignores is no setting.
    std::vector<std::string> not_settings{"title", "include", "seed", "faults", "outages"};
    const std::vector<std::string> known = ScenarioSection::params().names();
    for (const Value::Entry& entry : scenario.written->entries)
      if (std::ranges::count(known, entry.key) == 0) not_settings.push_back(entry.key);
    add_other_stated("", scenario.written, not_settings);
    return std::move(settings_);
  }

 private:
  void visit_group(const SettingForms& group, const SettingScope& root) {
    const SettingScope scope(*group.derived, &GroupSection::params(), &root);
    const std::string prefix = fmt::format("agents.{}.", group.derived->find("group")->text);
    const std::vector<Value>& stack = group.derived->find("stack")->items;

    if (!factor_) {
      Value names = Value::list();
      for (const Value& name : stack) names.items.push_back(Value::scalar(name.text));
      settings_.push_back({prefix + "stack", flow_text(names)});
    }

    visit_keys(prefix, {"count", "handling", "handling_per_mb", "disk", "access_link"}, GroupSection::params(), group,
               scope);
    if (std::ranges::count(stack, kExecutionKey, &Value::text) == 0)
      visit_keys(prefix, {kExecutionKey}, GroupSection::params(), group, scope);
    if (group.derived->find("host_speed")) visit_keys(prefix, {"host_speed"}, GroupSection::params(), group, scope);
    if (const SettingForms workload = forms_below(group, "workload"); workload.derived) {
      const char* load = "requests";
      for (const char* key : {"replay", "every", "rate"})
        if (forms_below(workload, key).written) load = key;
      add_setting(prefix + "workload." + load, forms_below(workload, load),
                  load == std::string_view("requests") ? "integer" : "", "");
      visit_keys(prefix + "workload.", {"payload"}, WorkloadSection::params(), workload, scope);
      add_other_stated(prefix + "workload.", workload.written);
    }

    std::vector<std::string> not_settings{"group", kPerAgentKey};
    for (const Value& name : stack) not_settings.push_back(name.text);
    add_other_stated(prefix, group.written, not_settings);

    for (const Value& name : stack) {
      const std::string_view kind = &name == &stack.back() ? ProtocolKind::kName : LayerKind::kName;
      visit_section(prefix + name.text, *find_component(kind, name.text)->params, forms_below(group, name.text), scope);
    }

    if (const Value* entries = forms_below(group, kPerAgentKey).written)
      for (std::size_t i = 0; i < entries->items.size(); i++)
        visit_agent_entry(fmt::format("{}{}[{}].", prefix, kPerAgentKey, i), entries->items[i], stack);
  }

  /// Takes only the options that an entry of `per_agent` states, because its agents follow the group in the others.
  void visit_agent_entry(const std::string& prefix, const Value& entry, const std::vector<Value>& stack) {
    for (const Value::Entry& key : entry.entries) {
      const std::string_view kind = key.key == stack.back().text ? ProtocolKind::kName : LayerKind::kName;
      const ComponentInfo* component = find_component(kind, key.key);
      const ParamTable& table = component ? *component->params : ExecutionSection::params();
      for (const ParamTable::Param& param : table.params())
        if (const Value* value = key.value.find(param.name))
          add_setting(fmt::format("{}{}.{}", prefix, key.key, param.name), {value, value, value}, param.type, "");
    }
    add_other_stated(prefix, &entry);
  }

  /// Takes the entry as it is written, because the loader can make several of it. A fault that is moved beyond the work
  /// would look like a gain, so its times and steps stay.
  void visit_fault(const std::string& prefix, const Value& entry, const SettingScope& root) {
    if (!entry.is_map()) return;
    const SettingForms forms{&entry, &entry, &entry};
    const Value *behaviour = entry.find("behaviour"), *link = entry.find("link");
    const ComponentInfo* fault = behaviour ? find_component(BehaviourKind::kName, behaviour->text)
                                 : link    ? find_component(LinkKind::kName, link->text)
                                           : nullptr;
    const ParamTable* table = fault ? static_cast<const ParamTable*>(fault->params) : nullptr;
    std::vector<std::string> own = table ? table->names() : std::vector<std::string>();

    for (const std::string key : {"probability", "count", "lasts"}) {
      std::erase(own, key);
      if (entry.find(key)) add_setting(prefix + key, forms_below(forms, key), key == "count" ? "integer" : "", "");
    }
    for (const std::string key : {"at", "from", "until", "when", "after", "kinds"}) {
      std::erase(own, key);
      if (const Value* value = entry.find(key))
        settings_.push_back(
            {prefix + key, value->is_scalar() ? value->text : flow_text(*value), "stated", "says when the fault acts"});
    }

    if (table) visit_keys(prefix, own, *table, forms, SettingScope(entry, table, &root, &entry));
    add_other_stated(prefix, &entry);
  }

  /// Completes a description with the keys of a map that are not listed yet. `written` may be null.
  void add_other_stated(const std::string& prefix, const Value* written, const std::vector<std::string>& except = {}) {
    if (factor_ || !written) return;
    for (const Value::Entry& entry : written->entries) {
      if (std::ranges::count(except, entry.key) > 0 || entry.key.starts_with("x-")) continue;
      const std::string path = prefix + entry.key, section = path + ".";
      const auto is_part = [&](const VariedSetting& each) {
        return each.path == path || each.path.starts_with(section);
      };
      if (std::ranges::none_of(settings_, is_part)) visit_short_form(path, entry.value);
    }
  }

  void visit_section(const std::string& path, const ParamTable& table, const SettingForms& forms,
                     const SettingScope& outer) {
    if (!forms.derived) return;
    if (forms.derived->is_map())
      return visit_keys(path + ".", table.names(), table, forms,
                        SettingScope(*forms.derived, &table, &outer, forms.written));
    if (forms.written && forms.written->is_map() && !forms.written->find("file"))
      return visit_short_form(path, *forms.written);

    const std::size_t items = forms.derived->items.size();
    if (items > kVariedItemsMax || (items > 0 && !(forms.written && forms.written->is_list()))) {
      if (!factor_) return add_setting(path, forms, "", "");
      return settings_.push_back({path, "", forms.written ? "stated" : "default", "a long or default list"});
    }
    for (std::size_t i = 0; i < items; i++)
      visit_section(fmt::format("{}[{}]", path, i), table, forms_of_item(forms, i), outer);
  }

  /// A map that stands for a list has other paths than the resolved list, so only its stated values are varied.
  void visit_short_form(const std::string& path, const Value& written) {
    if (!written.is_map()) return add_setting(path, {&written, &written, &written}, "", "");
    for (const Value::Entry& entry : written.entries) visit_short_form(path + "." + entry.key, entry.value);
  }

  void visit_keys(const std::string& prefix, const std::vector<std::string>& keys, const ParamTable& table,
                  const SettingForms& forms, const SettingScope& scope) {
    for (const ParamTable::Param& param : table.params()) {
      if (std::ranges::count(keys, param.name) == 0 || !param.same_as.empty()) continue;
      if (!(param.applies ? param.applies(scope) : scope.holds(param.condition))) continue;

      SettingForms own = forms_below(forms, param.name);
      for (const ParamTable::Param& alias : table.params())
        if (!own.written && alias.same_as == param.name) own.written = forms_below(forms, alias.name).written;
      const bool embeds = !param.section && own.derived && own.derived->is_map();
      const ComponentInfo* embedded = embeds ? find_component(ProtocolKind::kName, param.name) : nullptr;
      if (const ParamTable* section = embedded ? static_cast<const ParamTable*>(embedded->params) : param.section;
          section && !(own.derived && own.derived->is_scalar()))
        visit_section(prefix + param.name, *section, own, scope);
      else
        add_setting(prefix + param.name, own, param.type, param.default_value);
    }
  }

  void add_setting(std::string path, const SettingForms& forms, const std::string& type,
                   const std::string& by_default) {
    const Value* known = forms.derived ? forms.derived : forms.written;
    const Value value = known ? *known : Value::scalar(by_default);
    const bool is_derived = forms.derived && !(forms.loaded && same_value(*forms.loaded, *forms.derived));
    VariedSetting setting{std::move(path), value.is_scalar() ? value.text : flow_text(value),
                          forms.written ? "stated"
                          : is_derived  ? "derived"
                                        : "default"};

    if (!factor_) {
      if (value.is_list() && setting.value.size() > kDescribedListBytesMax)
        setting.value = fmt::format("a list of {}", value.items.size());
      return settings_.push_back(std::move(setting));
    }

    // The request ledger reads this option of any client. A wait that is no longer counted would look like a gain.
    if (setting.path.ends_with(".closed_loop")) {
      setting.skipped = "redefines the latency";
      return settings_.push_back(std::move(setting));
    }

    const bool whole = type.find(ParamType<std::uint64_t>::name()) != std::string::npos;
    const std::optional<Value> same =
        type == ParamType<std::string>::name() ? std::nullopt : scaled_setting(value, 1, whole);
    if (type == ParamType<bool>::name()) {
      setting.other_values = {"false", "true"};
      std::erase(setting.other_values, setting.value);
    } else if (same) {
      for (const double factor : {1 / *factor_, *factor_})
        if (const auto other = scaled_setting(value, factor, whole); other && !same_value(*other, *same))
          setting.other_values.push_back(flow_text(*other));
    }

    const bool is_zero = same && parse_quantity(same->text).value_or(Quantity()).steps == 0;
    if (setting.other_values.empty())
      setting.skipped = is_zero                 ? "0"
                        : same                  ? "too small for the factor"
                        : setting.value.empty() ? "not set"
                                                : "not a number";
    settings_.push_back(std::move(setting));
  }

  std::optional<double> factor_;
  std::vector<VariedSetting> settings_;
};

}  // namespace

std::vector<VariedSetting> list_settings(const SettingForms& scenario, double factor) {
  return SettingLister(factor).list(scenario);
}

std::vector<VariedSetting> list_settings(const SettingForms& scenario) {
  return SettingLister(std::nullopt).list(scenario);
}

void confine_to_range(VariedSetting& setting, const ScenarioText& scenario, const Overrides& overrides) {
  const auto is_accepted = [&](const std::string& value) {
    Overrides changed = overrides;
    changed.set.push_back(setting.path + "=" + value);
    return scenario.load(changed).scenario.has_value();
  };
  for (const std::string& wanted : std::exchange(setting.other_values, {})) {
    std::optional<std::string> found;
    if (is_accepted(wanted)) found = wanted;
    const auto rising = parse_range(setting.value + ".." + wanted);
    if (const auto range = rising ? rising : parse_range(wanted + ".." + setting.value); range && !found) {
      // Bisection among values of at most three digits.
      std::uint64_t unit = 1;
      while (range->high.steps / unit >= 1000) unit *= 10;
      std::uint64_t valid = range->low.steps / unit, invalid = (range->high.steps + unit - 1) / unit;
      if (!rising) std::swap(valid, invalid);
      for (std::uint64_t middle = std::midpoint(valid, invalid); middle != valid;
           middle = std::midpoint(valid, invalid)) {
        const std::string value = text(Quantity{range->low.kind, middle * unit});
        if (is_accepted(value)) {
          valid = middle;
          found = value;
        } else {
          invalid = middle;
        }
      }
    }
    if (found) setting.other_values.push_back(*found);
  }

  if (setting.other_values.empty() && !setting.skipped) setting.skipped = "the only valid value";
}

}  // namespace conclave
