#include "simulator/scenario/expectations/promised_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/groups/group_stack.hpp"
#include "core/options/default_promise.hpp"
#include "core/promises.hpp"
#include "core/setting_scope.hpp"
#include "core/variants.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/merged_checks.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// An empty text is a declaration too.
bool declares_checks(const ComponentInfo& component) {
  return is_shipped(component) || promises_of(component.name).checks.data() != nullptr;
}

std::vector<PromisedCheck> default_checks_of(const ComponentInfo& component) {
  std::vector<PromisedCheck> checks;
  if (component.kind != ProtocolKind::kName || declares_checks(component)) return checks;
  for (const DefaultPromise& promise : default_promises())
    if (promise.applies_to(component)) checks.push_back({promise.check, {}});
  return checks;
}

/// The promise of a shipped component means the built-in checker, even if a user's checker has taken its name.
std::string_view name_of_promised_checker(const ComponentInfo& component, std::string_view check) {
  const std::string_view built_in = CheckerCatalog::built_in_name(check);
  if (built_in == check || !is_shipped(component)) return check;

  const std::string_view original = built_in_component_name(component.kind, original_of(component.name));
  const std::vector<PromisedCheck> shipped = promised_checks(promises_of(original));
  return std::ranges::count(shipped, check, &PromisedCheck::name) > 0 ? built_in : check;
}

/// Records which groups promise which checks.
class PromiseTable {
 public:
  explicit PromiseTable(Draft& draft) : draft_(draft) {
    // The groups can hold large tables, so they are borrowed and not copied.
    Value groups = std::exchange(draft.section.agents.written, Value::list());
    Value resolved = ScenarioSection::params().write(&draft.section);
    resolved.set("agents", std::move(groups));

    const SettingScope root(resolved, &ScenarioSection::params());
    for (std::size_t group = 0; group < draft.scenario.groups.size(); group++) {
      // A promise can also depend on whether the group has a Byzantine agent.
      Value& settings = resolved.find("agents")->items.at(group);
      const Roster& roster = draft.scenario.roster;
      const AgentRange agents = roster.groups()[group].agents;
      const bool is_attacked =
          std::any_of(agents.begin(), agents.end(), [&roster](AgentId id) { return !roster.truthful(id); });
      if (is_attacked) settings.set("byzantine", Value::scalar("true"));

      const SettingScope scope(settings, &GroupSection::params(), &root);
      for (const StackComponent& component : stack_components(draft.scenario.groups[group]))
        add(*component.info, SettingScope(*component.options, component.info->params, &scope), group);
      if (is_attacked)
        std::erase_if(settings.entries, [](const Value::Entry& each) { return each.key == "byzantine"; });
    }
    draft.section.agents.written = std::move(*resolved.find("agents"));
  }

  /// A checker with the option `group` gets an entry for each group, unless all groups of its family promise it.
  Value entries() const {
    Value list = Value::list();
    for (const ComponentInfo* checker : checkers_) {
      const std::string name(checker->name);
      const std::set<std::size_t>& groups = groups_by_check_.at(checker->name);
      if (!can_run(name)) continue;
      if (!contains(checker->params->names(), "group") || checker->traits.checker.promised_by_senders ||
          groups == groups_by_family_.at(checker->family)) {
        list.items.push_back(Value::scalar(name));
        continue;
      }

      for (const std::size_t group : groups) {
        Value options = Value::map();
        options.set("group", Value::scalar(draft_.scenario.groups[group].name, true));
        list.items.emplace_back(Value::map()).set(name, options);
      }
    }
    return list;
  }

 private:
  void add(const ComponentInfo& component, const SettingScope& scope, std::size_t group) {
    const std::vector<PromisedCheck> checks =
        declares_checks(component) ? promised_checks(promises_of(component.name)) : default_checks_of(component);

    for (const PromisedCheck& check : checks) {
      if (!CheckerCatalog::has(check.name)) {
        draft_.diagnostics.error(place_of(draft_.document.find("agents")->items.at(group), "stack"),
                                 fmt::format("`{}` promises the unknown checker `{}`", component.name, check.name),
                                 suggestion(check.name, CheckerCatalog::names()));
      } else if (scope.holds(check.condition)) {
        const ComponentInfo* checker =
            find_component(CheckerKind::kName, name_of_promised_checker(component, check.name));
        if (!groups_by_check_.contains(checker->name)) checkers_.push_back(checker);
        groups_by_check_[checker->name].insert(group);
        groups_by_family_[checker->family].insert(group);
      }
    }
  }

  /// A checker can need an option, or reject the size of the run. That is no error of a scenario which does not list
  /// it.
  bool can_run(const std::string& name) const {
    const ScenarioSection& section = draft_.section;
    if (std::ranges::count(section.checks.written.items, name, name_of_check_entry) > 0) return true;

    Diagnostics found;
    const CheckerCatalog::Chosen chosen = CheckerCatalog::configure(name, Value::map(), found);
    if (found.empty())
      chosen.check({draft_.scenario.roster, section.seed, Time(section.heal_at), Time(section.stop_at)}, found);
    if (found.empty()) return true;

    draft_.diagnostics.warn("unchecked_promise",
                            fmt::format("the promised check `{}` does not run: {}", name, found.all().front().message),
                            {{"check", name}});
    return false;
  }

  Draft& draft_;
  std::vector<const ComponentInfo*> checkers_;  ///< in the order of their first promise
  std::map<std::string_view, std::set<std::size_t>> groups_by_check_;
  std::map<std::string_view, std::set<std::size_t>> groups_by_family_;
};

std::span<const Value> resolved_entries(const Scenario& scenario, std::string_view key) {
  const Value* list = scenario.resolved.find(key);
  return list ? std::span<const Value>(list->items) : std::span<const Value>();
}

bool has_same_check(std::span<const Value> entries, const Value& entry) {
  return std::ranges::any_of(entries, [&entry](const Value& other) { return is_same_check(entry, other); });
}

}  // namespace

Value promised_entries(Draft& draft) {
  return PromiseTable(draft).entries();
}

std::optional<std::size_t> promised_position(const Scenario& scenario, std::size_t check) {
  const std::size_t listed = resolved_entries(scenario, "checks").size();
  return check >= listed && check < written_check_count(scenario) ? std::optional(check - listed) : std::nullopt;
}

bool is_promised_check(const Scenario& scenario, std::size_t check) {
  const std::span<const Value> listed = resolved_entries(scenario, "checks");
  return check < listed.size() ? has_same_check(resolved_entries(scenario, kPromisedChecksKey), listed[check])
                               : check < written_check_count(scenario);
}

bool has_only_default_promises(const Scenario& scenario) {
  if (!resolved_entries(scenario, "checks").empty()) return false;
  std::set<std::string_view> names;
  for (const GroupSection& group : scenario.groups)
    for (const PromisedCheck& check : default_checks_of(*stack_components(group).back().info)) names.insert(check.name);
  return std::ranges::all_of(resolved_entries(scenario, kPromisedChecksKey),
                             [&names](const Value& entry) { return names.contains(name_of_check_entry(entry)); });
}

std::size_t written_check_count(const Scenario& scenario) {
  const std::span<const Value> listed = resolved_entries(scenario, "checks");
  std::span<const Value> promised = resolved_entries(scenario, kPromisedChecksKey);
  while (!promised.empty() && has_same_check(listed, promised.back())) promised = promised.first(promised.size() - 1);
  return listed.size() + promised.size();
}

std::string path_of_check(const Scenario& scenario, std::size_t check) {
  const std::optional<std::size_t> promised = promised_position(scenario, check);
  return fmt::format("{}[{}]", promised ? kPromisedChecksKey : "checks", promised.value_or(check));
}

}  // namespace conclave
