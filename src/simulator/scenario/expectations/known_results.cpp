#include "simulator/scenario/expectations/known_results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/instances.hpp"

namespace conclave {

namespace {

std::vector<const ComponentInfo*> stacked_components(const Scenario& scenario) {
  std::vector<const ComponentInfo*> all;
  for (const GroupSection& group : scenario.groups) {
    all.push_back(find_component(ProtocolKind::kName, group.protocol.name));
    for (const auto& layer : group.layers) all.push_back(find_component(LayerKind::kName, layer.name));
  }
  std::erase(all, nullptr);
  return all;
}

bool reports_outcome(const Scenario& scenario, std::string_view name) {
  const ComponentInfo* outcome = find_component(OutcomeKind::kName, name);
  return outcome && (outcome->family == "any" ||
                     std::ranges::count(stacked_components(scenario), outcome->family, &ComponentInfo::family) > 0);
}

/// Users' components can report kinds that they do not declare. So a name is rejected only if all workloads declare
/// their kinds, and it is another family's, or nearly one of the scenario's own.
std::optional<ResultAbsence> absence_of_kind(const std::string& kind, bool auxiliary, const Scenario& scenario) {
  const auto undeclared = [](const GroupSection& group) {
    return group.workload && traits_of(ProtocolKind::kName, group.protocol.name).serves.empty();
  };
  if (!scenario.python.empty() || kind.starts_with("user_") || std::ranges::any_of(scenario.groups, undeclared))
    return std::nullopt;

  std::vector<std::string> own, others;
  for (const OutcomeKeys& each : declared_outcomes()) {
    std::vector<std::string>& kinds = reports_outcome(scenario, each.outcome) ? own : others;
    kinds.insert(kinds.end(), each.work.begin(), each.work.end());
    if (auxiliary) kinds.insert(kinds.end(), each.auxiliary_work.begin(), each.auxiliary_work.end());
  }
  for (const ComponentInfo* component : stacked_components(scenario))
    if (!component->traits.serves.empty() && !contains(own, component->traits.serves))
      own.emplace_back(component->traits.serves);

  if (own.empty() || contains(own, kind) || (!contains(others, kind) && nearest(kind, own).empty()))
    return std::nullopt;
  return ResultAbsence{fmt::format("the scenario has no work of the kind `{}`", kind), suggestion(kind, own),
                       !contains(others, kind)};
}

std::optional<ResultAbsence> absence_of_instance(const std::string& name, const Scenario& scenario) {
  const InstanceFinder finder(scenario);
  std::set<std::string_view> families;
  std::vector<std::string> names;
  for (const ComponentInfo* component : stacked_components(scenario)) {
    if (!families.insert(component->family).second) continue;
    const FamilyInstances instances = finder.of(component->family);
    for (const FamilyInstance& instance : instances.all)
      if (instances.has_several() && !contains(names, instance.name)) names.push_back(instance.name);
  }

  if (names.empty())
    return ResultAbsence{"no family of the scenario has several instances", "use the path without `instances.GROUP`"};
  if (name.empty() || contains(names, name)) return std::nullopt;
  return ResultAbsence{fmt::format("the scenario has no instance `{}`", name), suggestion(name, names),
                       !nearest(name, names).empty()};
}

}  // namespace

std::vector<std::string> measured_kinds(const Scenario& scenario) {
  if (const Value* chosen = scenario.resolved.find("measure")) return {chosen->text};
  std::vector<std::string> offered, served;
  for (const GroupSection& group : scenario.groups) {
    const Group* enrolled = scenario.roster.find(group.name);
    const std::string_view kind = enrolled && !enrolled->serves.empty()
                                      ? enrolled->serves
                                      : traits_of(ProtocolKind::kName, group.protocol.name).serves;
    std::vector<std::string>& kinds = group.workload ? offered : served;
    if (!kind.empty() && !contains(kinds, kind)) kinds.emplace_back(kind);
  }
  return offered.empty() ? served : offered;
}

std::optional<ResultAbsence> absence_of(const ResultLookup& result, const Scenario& scenario) {
  if (!result.outcome.empty() && !OutcomeCatalog::has(result.outcome))
    return ResultAbsence{fmt::format("unknown outcome `{}`", result.outcome),
                         suggestion(result.outcome, OutcomeCatalog::names()), true};
  if (result.function == "count") return std::nullopt;  // it is 0

  if (result.is_below("instances"))
    if (auto absence = absence_of_instance(result.instance, scenario)) return absence;
  if (!result.outcome.empty() && !reports_outcome(scenario, result.outcome))
    return ResultAbsence{fmt::format("no agent runs a protocol with the outcome `{}`", result.outcome),
                         "the results under `performance` serve all families"};
  return result.kind.empty() ? std::nullopt : absence_of_kind(result.kind, result.is_below("over_time"), scenario);
}

void check_measure(Draft& draft) {
  if (!draft.section.measure || !draft.roster_complete) return;
  if (const auto absence = absence_of_kind(*draft.section.measure, false, draft.scenario))
    draft.diagnostics.error(place_of(draft.document, "measure"), absence->problem, absence->hint);
}

}  // namespace conclave
