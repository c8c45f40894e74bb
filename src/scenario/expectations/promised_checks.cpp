#include "scenario/expectations/promised_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "core/checker.hpp"
#include "core/promises.hpp"
#include "core/setting_scope.hpp"
#include "scenario/draft.hpp"
#include "scenario/groups/stack_components.hpp"
#include "scenario/import/file_report.hpp"

namespace conclave {

namespace {

/// Which groups promise which checks.
class PromiseTable {
 public:
  explicit PromiseTable(Draft& draft) : draft_(draft) {
    const Value resolved = ScenarioSection::params().write(&draft.section);
    const SettingScope root(resolved, &ScenarioSection::params());
    for (std::size_t group = 0; group < draft.scenario.groups.size(); group++) {
      const SettingScope scope(resolved.find("agents")->items.at(group), &GroupSection::params(), &root);
      for (const StackComponent& component : stack_components(draft.scenario.groups[group]))
        add(*component.info, SettingScope(*component.options, component.info->params, &scope), group);
    }
  }

  /// A checker with the option `group` gets an entry for each group, unless all groups of its family promise it.
  Value entries() const {
    Value list = Value::list();
    for (const ComponentInfo* checker : checkers_) {
      const std::string name(checker->name);
      const std::set<std::size_t>& groups = groups_by_check_.at(checker->name);
      if (!can_run(name)) continue;
      if (!contains(checker->params->names(), "group") || groups == groups_by_family_.at(checker->family)) {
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

  /// Users' components without promises.
  const std::vector<std::string>& undeclared() const { return undeclared_; }

 private:
  void add(const ComponentInfo& component, const SettingScope& scope, std::size_t group) {
    const std::vector<PromisedCheck> checks = promised_checks(promises_of(component.name));
    if (checks.empty() && !is_shipped(component) && !contains(undeclared_, component.name))
      undeclared_.emplace_back(component.name);
    for (const PromisedCheck& check : checks) {
      if (!CheckerCatalog::has(check.name)) {
        draft_.diagnostics.error(place_of(draft_.document.find("agents")->items.at(group), "stack"),
                                 fmt::format("`{}` promises the unknown checker `{}`", component.name, check.name),
                                 suggestion(check.name, CheckerCatalog::names()));
      } else if (scope.holds(check.condition)) {
        const ComponentInfo* checker = find_component(CheckerKind::kName, check.name);
        if (!groups_by_check_.contains(checker->name)) checkers_.push_back(checker);
        groups_by_check_[checker->name].insert(group);
        groups_by_family_[checker->family].insert(group);
      }
    }
  }

  /// A checker can need an option, or reject the size of the run. That is no error of a scenario which does not list
  /// it.
  bool can_run(const std::string& name) const {
    if (std::ranges::count(draft_.scenario.checks, name, &CheckerCatalog::Chosen::name) > 0) return true;
    const ScenarioSection& section = draft_.section;
    Diagnostics found;
    const CheckerCatalog::Chosen chosen = CheckerCatalog::configure(name, Value::map(), found);
    if (found.empty())
      chosen.check({draft_.scenario.roster, section.seed, Time(section.heal_at), Time(section.stop_at)}, found);
    if (found.empty()) return true;
    draft_.diagnostics.note("unchecked_promise",
                            fmt::format("the promised check `{}` does not run: {}", name, found.all().front().message),
                            {{"check", name}});
    return false;
  }

  Draft& draft_;
  std::vector<const ComponentInfo*> checkers_;  ///< in the order of their first promise
  std::map<std::string_view, std::set<std::size_t>> groups_by_check_;
  std::map<std::string_view, std::set<std::size_t>> groups_by_family_;
  std::vector<std::string> undeclared_;
};

std::size_t resolved_list_size(const Scenario& scenario, std::string_view key) {
  const Value* list = scenario.resolved.find(key);
  return list ? list->items.size() : 0;
}

}  // namespace

Value promised_entries(Draft& draft) {
  const PromiseTable table(draft);
  if (!table.undeclared().empty() && draft.scenario.checks.empty())
    draft.diagnostics.note("no_promises",
                           fmt::format("no check is promised by {}; list `checks`, or declare the trait `promises`",
                                       listed_names(table.undeclared())),
                           {{"components", table.undeclared()}});
  return table.entries();
}

std::optional<std::size_t> promised_position(const Scenario& scenario, std::size_t check) {
  const std::size_t listed = resolved_list_size(scenario, "checks");
  return check >= listed && check < written_check_count(scenario) ? std::optional(check - listed) : std::nullopt;
}

std::size_t written_check_count(const Scenario& scenario) {
  return resolved_list_size(scenario, "checks") + resolved_list_size(scenario, kPromisedChecksKey);
}

std::string path_of_check(const Scenario& scenario, std::size_t check) {
  const std::optional<std::size_t> promised = promised_position(scenario, check);
  return fmt::format("{}[{}]", promised ? kPromisedChecksKey : "checks", promised.value_or(check));
}

bool fails_inconclusive_checks(const Scenario& scenario) {
  const Value* stated = scenario.resolved.find("inconclusive_checks");
  Diagnostics none;
  return stated && ParamType<InconclusiveChecks>::read(*stated, none) == InconclusiveChecks::fail;
}

}  // namespace conclave
