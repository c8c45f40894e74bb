#include "simulator/scenario/schema/unused_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "core/overlay.hpp"
#include "core/setting_scope.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/groups/per_agent.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// The scopes around a section. A fault has one for each group that it affects, and applies if it does in any.
using OuterScopes = std::span<const SettingScope* const>;

bool has_conditions(const ParamTable& table) {
  return std::ranges::any_of(table.params(), [](const ParamTable::Param& param) {
    return !param.condition.empty() || (param.section && has_conditions(*param.section));
  });
}

std::vector<std::string> split_text(const std::string& text, std::string_view separator) {
  std::vector<std::string> pieces;
  std::size_t begin = 0;
  for (std::size_t end; (end = text.find(separator, begin)) != std::string::npos; begin = end + separator.size())
    pieces.push_back(text.substr(begin, end - begin));
  pieces.push_back(text.substr(begin));
  return pieces;
}

/// The unknown key or choice in one test of a condition of a protocol or layer, with a hint; empty if there is none.
std::string unknown_name_in(const std::string& test, const ParamTable& table, const std::vector<std::string>& stack) {
  const std::vector<std::string> words = split_text(test, " ");
  const std::string& key = words.front();
  if (key.find('.') != std::string::npos) return {};  // it may belong to a component that the scenario does not use

  const auto own = std::ranges::find(table.params(), key, &ParamTable::Param::name);
  if (own == table.params().end()) {
    const bool outer = contains(GroupSection::params().names(), key) ||
                       contains(ScenarioSection::params().names(), key) || contains(stack, key) ||
                       find_component(LayerKind::kName, key) || find_component(ProtocolKind::kName, key);
    return outer ? "" : fmt::format("key `{}`: {}", key, suggestion(key, table.names()));
  }

  const std::vector<std::string> choices = split_text(own->type, " | ");
  if (choices.size() < 2 || own->type.starts_with("list") || words.back() == "given") return {};
  for (const std::string& choice : split_text(words.back(), "|"))
    if (!contains(choices, choice)) return fmt::format("choice `{}`: {}", choice, suggestion(choice, choices));
  return {};
}

/// Names the other protocols of the group's family that read a workload, after a semicolon.
std::string workload_readers(const GroupSection& group) {
  const ComponentInfo& own = *find_component(ProtocolKind::kName, group.protocol.name);
  std::vector<std::string> stacks;
  for (const ComponentInfo& other : all_components())
    if (other.kind == own.kind && other.family == own.family && other.name != own.name &&
        other.traits.reads.find("workload") != std::string_view::npos)
      stacks.push_back(fmt::format("`stack: [{}]`", other.name));
  return stacks.empty() ? "" : "; give it to a group with " + join_text(stacks, " or ");
}

/// True for a default of earlier releases, which every scenario that they recorded states.
bool is_former_default(const std::string& option, std::string_view value) {
  return option == "network.fluid" && value == "CM02";
}

/// A table with more rows than the default has characters differs from it, and is not written out as text.
bool has_default_value(const ParamTable::Param& option, const Value& value) {
  if (value.items.size() > option.default_value.size() && value.items.front().is_map()) return false;
  return params_detail::inline_text(value) == option.default_value;
}

class UnusedSettings {
 public:
  UnusedSettings(const Scenario& scenario, Diagnostics& diagnostics)
      : scenario_(scenario), diagnostics_(diagnostics), root_(scenario.resolved, &ScenarioSection::params()) {
    for (const Value& entry : scenario.resolved.find("agents")->items)
      groups_.emplace_back(entry, &GroupSection::params(), &root_);
  }

  void report() {
    const SettingScope* const root = &root_;
    for (const ParamTable::Param& param : ScenarioSection::params().params())
      if (param.name != "agents" && param.name != "faults") visit_option("", param, scenario_.resolved, {&root, 1});

    for (std::size_t i = 0; i < groups_.size(); i++) visit_group(i);
    for (const BehaviourFault& fault : scenario_.faults) visit_behaviour(fault);
    for (const LinkFault& fault : scenario_.link_faults)
      visit_component("faults." + fault.rule.name, LinkKind::kName, fault.rule, {&root, 1});
    for (std::size_t i = 0; i < scenario_.checks.size(); i++)
      if (const CheckerCatalog::Chosen& check = scenario_.checks[i]; !promised_position(scenario_, i))
        visit_component("checks." + check.name, CheckerKind::kName, check, {&root, 1});
  }

 private:
  const Value& entry_of(std::size_t group) const { return scenario_.resolved.find("agents")->items[group]; }

  void visit_group(std::size_t position) {
    const GroupSection& group = scenario_.groups[position];
    const SettingScope* const scope = &groups_[position];
    const std::string prefix = fmt::format("agents.{}.", group.name);
    for (const ParamTable::Param& param : GroupSection::params().params()) {
      const bool unread = param.name == "workload"  ? has_unread_workload(position)
                          : param.name == "overlay" ? has_unread_overlay(position)
                                                    : false;
      if (unread)
        diagnostics_.warn(
            kNoEffect,
            fmt::format("`{}{}` has no effect, because nothing in the stack [{}] reads it{}", prefix, param.name,
                        join_text(group.stack, ", "), param.name == "workload" ? workload_readers(group) : ""),
            {{"option", fmt::format("{}{}", prefix, param.name)}});
      else
        visit_option(prefix, param, entry_of(position), {&scope, 1});
    }

    // The resolved entry names a job's file, where the options hold its content.
    const auto visit = [&](std::string_view kind, const auto& chosen) {
      check_conditions(*find_component(kind, chosen.name), group, chosen.written ? chosen.written->at : Location());
      if (const Value* options = entry_of(position).find(chosen.name))
        visit_section(prefix + chosen.name + ".", *find_component(kind, chosen.name)->params, *options, {&scope, 1},
                      chosen.written.get());
    };
    for (const LayerCatalog::Chosen& layer : group.layers) visit(LayerKind::kName, layer);
    visit(ProtocolKind::kName, group.protocol);

    if (!group.per_agent) return;
    for (const OptionSet& set : group.per_agent->sets) {
      for (const LayerCatalog::Chosen& layer : set.layers) visit_entries(position, set, layer);
      visit_entries(position, set, set.protocol);
    }
  }

  /// Visits the options that the entries of a set give to one of its components.
  template <class Chosen>
  void visit_entries(std::size_t group, const OptionSet& set, const Chosen& chosen) {
    const ParamTable& table = *info_of_chosen(chosen).params;
    const SettingScope own(chosen.options, &table, &groups_[group], chosen.written.get());
    const SettingScope* const scope = &own;
    const GroupSection& section = scenario_.groups[group];

    for (const std::size_t entry : set.entries) {
      const Value* stated = section.per_agent->entries.items[entry].find(chosen.name);
      if (!stated) continue;
      const std::string prefix = fmt::format("agents.{}.{}[{}].{}.", section.name, kPerAgentKey, entry, chosen.name);
      for (const ParamTable::Param& param : table.params())
        if (stated->find(param.name)) visit_option(prefix, param, chosen.options, {&scope, 1});
    }
  }

  /// A condition with a misspelt name always fails or always holds, so its notes would be wrong.
  void check_conditions(const ComponentInfo& component, const GroupSection& group, Location at) {
    for (const ParamTable::Param& option : component.params->params()) {
      if (option.applies || option.condition.empty()) continue;
      for (const std::string& alternative : split_text(option.condition, " or "))
        for (const std::string& test : split_text(alternative, " and "))
          if (const std::string unknown = unknown_name_in(test, *component.params, group.stack); !unknown.empty())
            diagnostics_.error(
                at, fmt::format("the condition of `{}.{}` names the unknown {}", component.name, option.name, unknown));
    }
  }

  bool has_unread_workload(std::size_t group) const {
    return groups_[group].holds("workload is given and workload.requests is not 0") &&
           !groups_[group].holds("stack reads workload");
  }

  /// Groups can share an overlay, which has an effect if one of them reads it.
  bool has_unread_overlay(std::size_t group) const {
    const auto overlay = [this](std::size_t position) {
      return overlay_of(scenario_.roster, scenario_.roster.groups()[position].agents.first);
    };
    if (!scenario_.groups[group].overlay) return false;
    for (std::size_t other = 0; other < groups_.size(); other++)
      if (overlay(other) == overlay(group) && groups_[other].holds("stack reads overlay")) return false;
    return true;
  }

  void visit_behaviour(const BehaviourFault& fault) {
    std::deque<SettingScope> protocols;
    std::vector<const SettingScope*> outer;
    std::vector<bool> affected(groups_.size());
    for (const AgentId id : fault.agents) {
      const auto group = static_cast<std::size_t>(&scenario_.roster.group_of(id) - scenario_.roster.groups().data());
      if (affected[group]) continue;
      affected[group] = true;
      outer.push_back(&protocols.emplace_back(scenario_.groups[group].protocol.options, nullptr, &groups_[group]));
    }
    if (!outer.empty()) visit_component("faults." + fault.behaviour.name, BehaviourKind::kName, fault.behaviour, outer);
  }

  template <class Chosen>
  void visit_component(const std::string& path, std::string_view kind, const Chosen& chosen, OuterScopes outer) {
    const ComponentInfo& info = *find_component(kind, chosen.name);
    const auto applies = [&](const SettingScope* scope) {
      return SettingScope(chosen.options, info.params, scope).holds(info.traits.applies_if);
    };
    if (std::ranges::any_of(outer, applies))
      visit_section(path + ".", *info.params, chosen.options, outer, chosen.written.get());
    else
      diagnostics_.note(kNoEffect, fmt::format("`{}` applies only if {}", path, condition_text(info.traits.applies_if)),
                        {{"option", path}});
  }

  void visit_section(const std::string& prefix, const ParamTable& table, const Value& options, OuterScopes outer,
                     const Value* written = nullptr) {
    for (const Value& item : options.items) visit_section(prefix, table, item, outer);
    if (!options.is_map()) return;

    std::deque<SettingScope> own;
    std::vector<const SettingScope*> scopes;
    for (const SettingScope* scope : outer) scopes.push_back(&own.emplace_back(options, &table, scope, written));
    for (const ParamTable::Param& param : table.params()) visit_option(prefix, param, options, scopes);
  }

  /// Notes an option that has no effect, or else visits its section.
  void visit_option(const std::string& prefix, const ParamTable::Param& param, const Value& options,
                    OuterScopes scopes) {
    const Value* value = options.find(param.name);
    if (!value) return;

    const ComponentInfo* embedded =
        param.section || !value->is_map() ? nullptr : find_component(ProtocolKind::kName, param.name);
    const ParamTable* section = embedded ? static_cast<const ParamTable*>(embedded->params) : param.section;
    const bool nested = section && has_conditions(*section);
    if (param.condition.empty() && !nested) return;
    if (has_default_value(param, *value)) return;
    if (is_former_default(prefix + param.name, value->text)) return;

    const auto applies = [&param](const SettingScope* scope) {
      return param.applies ? param.applies(*scope) : scope->holds(param.condition);
    };
    if (std::ranges::none_of(scopes, applies))
      diagnostics_.note(
          kNoEffect,
          fmt::format("`{}{}` has no effect: it applies only if {}", prefix, param.name, condition_text(param)),
          {{"option", fmt::format("{}{}", prefix, param.name)}});
    else if (nested)
      visit_section(prefix + param.name + ".", *section, *value, scopes);
  }

  const Scenario& scenario_;
  Diagnostics& diagnostics_;
  const SettingScope root_;
  std::deque<SettingScope> groups_;
};

}  // namespace

void report_unused_settings(const Scenario& scenario, Diagnostics& diagnostics) {
  UnusedSettings(scenario, diagnostics).report();
}

}  // namespace conclave
