// `checks`: names of checkers, or one-key maps from a name to its options.

#include <fmt/format.h>

#include <utility>

#include "core/checker.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/merged_checks.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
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

}  // namespace

// An entry whose bounds are derived later stays as written, because a default would look like a stated bound.
void read_checks(Draft& draft) {
  ScenarioSection& section = draft.section;
  Value& listed = section.checks.written;
  Value& promised = section.promised_checks.entries;
  if (std::exchange(section.promised_checks.of_stacks, false) && draft.roster_complete && draft.diagnostics.empty())
    promised = promised_entries(draft);
  merge_check_entries(listed, promised);

  for (const Value& entry : listed.items) read_check(entry, draft);
  for (const Value& entry : promised.items)
    if (std::ranges::none_of(listed.items, [&entry](const Value& own) { return is_same_check(own, entry); }))
      read_check(entry, draft);
}

}  // namespace conclave
