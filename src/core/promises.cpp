#include "core/promises.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/setting_scope.hpp"
#include "core/text/join_text.hpp"
#include "core/variants.hpp"

namespace conclave {

namespace {

ComponentFacts<Promises>& declared_promises() {
  static ComponentFacts<Promises> all;
  return all;
}

std::vector<std::string_view> comma_separated_entries(std::string_view list) {
  std::vector<std::string_view> entries;
  for (std::size_t at = list.find_first_not_of(", "); at != std::string_view::npos;) {
    const std::size_t end = std::min(list.find(',', at), list.size());
    entries.push_back(list.substr(at, end - at));
    at = list.find_first_not_of(", ", end);
  }
  return entries;
}

}  // namespace

bool declare_promises(std::string_view component, const Promises& promises) {
  declared_promises().replace(component, promises);
  return true;
}

const Promises& promises_of(std::string_view component) {
  static constexpr Promises kNoPromises;

  const std::string_view kind = find_component(ProtocolKind::kName, component) ? ProtocolKind::kName : LayerKind::kName;
  const Promises* found = declared_promises().find(kind, component);

  // A variant that declares no promises has those of its original.
  if (!found && original_of(component) != component)
    found = declared_promises().find(kind, built_in_component_name(kind, original_of(component)));
  return found ? *found : kNoPromises;
}

std::vector<PromisedCheck> promised_checks(const Promises& promises) {
  constexpr std::string_view kIf = " if ";
  std::vector<PromisedCheck> checks;
  for (const std::string_view entry : comma_separated_entries(promises.checks)) {
    const std::size_t at = entry.find(kIf);
    checks.push_back({entry.substr(0, at), at == std::string_view::npos ? "" : entry.substr(at + kIf.size())});
  }
  return checks;
}

std::vector<std::string_view> promised_timers(const Promises& promises) {
  return comma_separated_entries(promises.timers);
}

std::string promises_text(const Promises& promises) {
  const std::vector<PromisedCheck> checks = promised_checks(promises);
  std::vector<std::string> clauses;
  for (auto check = checks.begin(); check != checks.end();) {
    const std::string_view condition = check->condition;
    std::vector<std::string_view> names;
    for (; check != checks.end() && check->condition == condition; ++check) names.push_back(check->name);
    clauses.push_back(
        fmt::format("`{}`{}{}", join_text(names, "`, `"), condition.empty() ? "" : " if ", condition_text(condition)));
  }
  return join_text(clauses, "; ");
}

}  // namespace conclave
