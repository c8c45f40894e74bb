// `checks`: names of checkers, or one-key maps from a name to its options.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/checker.hpp"
#include "core/promises.hpp"
#include "core/text/join_text.hpp"
#include "core/variants.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/merged_checks.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/groups/stack_components.hpp"
#include "simulator/scenario/schema/component_hint.hpp"

namespace conclave {

namespace {

/// Unless one name is near, it begins with the checkers of the scenario's protocols: those of the named property, or
/// all.
std::string checker_hint(const std::string& name, const Scenario& scenario) {
  std::string hint = component_hint(CheckerKind::kName, name, CheckerCatalog::names());
  const PropertyKind property = name == "safety"     ? PropertyKind::safety
                                : name == "liveness" ? PropertyKind::liveness
                                                     : PropertyKind::undeclared;
  const bool any = property == PropertyKind::undeclared;
  std::vector<std::string_view> names;
  for (const ComponentInfo& checker : all_components()) {
    const auto is_checked = [&](const GroupSection& group) {
      const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol.name);
      return protocol && protocol->family == checker.family;
    };
    const PropertyKind own = checker.traits.checker.property;
    if (checker.kind == CheckerKind::kName && std::ranges::any_of(scenario.groups, is_checked) &&
        (any || property == (own == PropertyKind::durability ? PropertyKind::safety : own)))
      names.push_back(checker.name);
  }
  if (names.empty() || (any && !nearest(name, CheckerCatalog::names()).empty())) return hint;
  return fmt::format("the {}checkers for these protocols are: {}{}", any ? "" : name + " ", join_text(names, ", "),
                     any ? "\n" + hint : "");
}

void read_check(const Value& entry, Draft& draft) {
  const bool with_options = entry.is_map() && entry.entries.size() == 1;
  if (!entry.is_scalar() && !with_options)
    return params_detail::wrong_type(entry, "a checker such as `agreement` or `progress: { within: 5s }`",
                                     draft.diagnostics);
  const std::string& name = with_options ? entry.entries[0].key : entry.text;
  const Location named = with_options ? entry.entries[0].at : entry.at;
  if (!CheckerCatalog::has(name))
    return draft.diagnostics.error(named, fmt::format("unknown checker `{}`", name),
                                   checker_hint(name, draft.scenario));
  const auto check = [&draft](const auto& judge) {
    const ScenarioSection& section = draft.section;
    if (section.stop_at == Duration::zero()) return;  // reported: nothing can be said about times
    judge(RunFacts{draft.scenario.roster, section.seed, Time(section.heal_at), Time(section.stop_at)},
          draft.diagnostics);
  };
  CheckerCatalog::Chosen chosen =
      configure<CheckerCatalog>(draft, name, with_options ? &entry.entries[0].value : nullptr, named, check);
  draft.scenario.checks.push_back(std::move(chosen));
}

/// True if a component belongs to the family, or to none.
bool may_run_family(const Scenario& scenario, std::string_view family) {
  for (const GroupSection& group : scenario.groups) {
    if (find_component(ProtocolKind::kName, group.protocol.name)->family == "any") return true;
    for (const StackComponent& component : stack_components(group))
      if (component.info->family == family) return true;
  }
  return family == "any";
}

/// The checkers that end in the same word as the `listed` one come first.
std::string checkers_of_stacks(std::string_view listed, const Scenario& scenario) {
  std::vector<std::string_view> names;
  for (const ComponentInfo& checker : all_components())
    if (checker.kind == CheckerKind::kName && checker.family != "any" && may_run_family(scenario, checker.family))
      names.push_back(checker.name);

  const std::string_view last_word = listed.substr(listed.rfind('_') + 1);
  std::stable_partition(names.begin(), names.end(),
                        [last_word](std::string_view name) { return name.ends_with(last_word); });
  return join_text(names, ", ");
}

/// True if a built-in checker can have no case here. A layer of total order can run a protocol of another family, and
/// some checkers also judge the events of other families.
bool can_judge_nothing(const ComponentInfo& checker, const Scenario& scenario) {
  if (!checker.built_in || checker.traits.checker.judges_marked_work || checker.traits.instance.part == JudgedPart::run)
    return false;

  for (const GroupSection& group : scenario.groups)
    for (const StackComponent& component : stack_components(group))
      if (!component.info->built_in ||
          (component.info->traits.stack.role == StackRole::total_order && checker.family == "consensus"))
        return false;
  return !may_run_family(scenario, checker.family);
}

void refuse_absent_families(const Value& listed, Draft& draft) {
  for (const Value& entry : listed.items) {
    const ComponentInfo* checker = find_component(CheckerKind::kName, name_of_check_entry(entry));
    if (!checker || !can_judge_nothing(*checker, draft.scenario)) continue;
    draft.diagnostics.error(entry.at,
                            fmt::format("`{}` can judge nothing, because no agent runs a protocol of the {} family",
                                        checker->name, checker->family),
                            "remove it; the checkers for these stacks are: " +
                                checkers_of_stacks(checker->name, draft.scenario));
  }
}

/// True if a component promises the checker, so that the condition of its promise decides whether it runs.
bool is_named_in_promise(const Scenario& scenario, std::string_view checker) {
  for (const GroupSection& group : scenario.groups)
    for (const StackComponent& component : stack_components(group))
      if (std::ranges::count(promised_checks(promises_of(component.info->name)), checker, &PromisedCheck::name) > 0 &&
          !is_shipped(*component.info))
        return true;
  return false;
}

/// Adds the checkers of the Python files that need no options. A scenario that lists any of them has made a choice,
/// and so has one with `checks: []`.
void add_own_checkers(const Value& listed, Value& promised, const Draft& draft) {
  std::vector<std::string> own = CheckerCatalog::names();
  std::erase_if(own, [](const std::string& name) { return find_component(CheckerKind::kName, name)->source.empty(); });
  const auto is_own = [&own](const Value& entry) { return contains(own, name_of_check_entry(entry)); };
  if (listed.items.empty() ? draft.document.find("checks") != nullptr : std::ranges::any_of(listed.items, is_own))
    return;

  for (const std::string& name : own) {
    Diagnostics found;
    CheckerCatalog::configure(name, Value::map(), found);
    if (found.empty() && may_run_family(draft.scenario, find_component(CheckerKind::kName, name)->family) &&
        !is_named_in_promise(draft.scenario, name) &&
        std::ranges::count(promised.items, name, name_of_check_entry) == 0)
      promised.items.push_back(Value::scalar(name));
  }
}

}  // namespace

// An entry whose bounds are derived later stays as written, because a default would look like a stated bound.
void read_checks(Draft& draft) {
  ScenarioSection& section = draft.section;
  Value& listed = section.checks.written;
  Value& promised = section.promised_checks.entries;
  const bool has_valid_groups = draft.roster_complete && draft.diagnostics.empty();
  if (has_valid_groups) refuse_absent_families(listed, draft);
  if (std::exchange(section.promised_checks.of_stacks, false) && has_valid_groups) {
    promised = promised_entries(draft);
    add_own_checkers(listed, promised, draft);
  }
  merge_check_entries(listed, promised);

  for (const Value& entry : listed.items) read_check(entry, draft);
  for (const Value& entry : promised.items)
    if (std::ranges::none_of(listed.items, [&entry](const Value& own) { return is_same_check(own, entry); }))
      read_check(entry, draft);
}

}  // namespace conclave
