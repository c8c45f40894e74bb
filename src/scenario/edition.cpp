#include "scenario/edition.hpp"

#include <algorithm>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "scenario/draft.hpp"
#include "scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// The protocol of applications is declared in Python, which lacks the trait `edition_options`.
constexpr EditionOption kApplicationEditionOptions[] = {{3, "expected_final_state", "exited_or_listening"},
                                                        {3, "outside_changes", "refuse"}};

std::span<const EditionOption> edition_options_of(const ComponentInfo& component) {
  if (component.name == kPythonApplication) return kApplicationEditionOptions;
  return component.traits.edition_options;
}

/// Dots in the path separate sections, such as that of an embedded protocol.
void add_edition_option(Value& options, std::string_view path, std::string_view value) {
  if (!options.is_map()) return;

  const std::size_t dot = path.find('.');
  const std::string key(path.substr(0, dot));
  const Value* given = options.find(key);
  if (dot == path.npos) {
    if (!given) options.set(key, Value::scalar(std::string(value), false, options.at));
    return;
  }

  if (!given || given->kind == Value::Kind::null) options.set(key, Value::map(options.at));
  add_edition_option(*options.find(key), path.substr(dot + 1), value);
}

}  // namespace

EditionDefaults edition_defaults(const Scenario& scenario) {
  const int edition = scenario.edition;
  return {.crypto = {.signatures = edition >= 2 ? SignatureScheme::modelled : SignatureScheme::ed25519},
          .placement = edition >= 3 ? PlacementOrder::spread : PlacementOrder::packed,
          .sizes_regions = edition >= 3,
          .opens_loops = edition >= 3,
          .unpaced_loops = edition >= 4};
}

// Edition 1 adds no key to the resolved scenario, whose hash is stored with results.
void apply_edition(Draft& draft) {
  ScenarioSection& section = draft.section;
  Scenario& scenario = draft.scenario;
  section.edition = kLatestEdition;
  scenario.edition = kLatestEdition;

  const Value* crypto = draft.document.find("crypto");
  scenario.signatures_given = crypto && crypto->is_map() && crypto->find("signatures");
  if (!scenario.signatures_given) section.crypto.signatures = edition_defaults(scenario).crypto.signatures;

  if (scenario.edition >= 2) {
    if (!section.stop_after_work && draft.document.find("stop_at"))
      section.stop_early = section.stop_early.value_or(true);
    const ResultsSection given = section.results.value_or(ResultsSection());
    section.results = {given.trace.value_or(TraceKept::small), given.lists.value_or(ListLength::brief)};
  }

  if (scenario.edition >= 3) {
    section.placement = section.placement.value_or(edition_defaults(scenario).placement);
    section.inconclusive_checks = section.inconclusive_checks.value_or(InconclusiveChecks::fail);
    if (scenario.edition >= 4) section.merge_checks = section.merge_checks.value_or(true);
    if (!section.promised_checks && (section.merge_checks == true || !draft.document.find("checks")))
      section.promised_checks = PromisedChecks{.of_stacks = true};
  }

  if (scenario.edition >= 4) section.derived_waits = section.derived_waits.value_or(DerivedWaits::actual);

  scenario.stop_early = section.stop_early.value_or(false);
  scenario.stop_after_work = section.stop_after_work;
  scenario.results = section.results.value_or(ResultsSection());
}

void add_edition_options(Value& options, const ComponentInfo& component, const Scenario& scenario) {
  for (const auto& [edition, option, value] : edition_options_of(component))
    if (scenario.edition >= edition) add_edition_option(options, option, value);
}

Value with_edition_options(Value entry, const Scenario& scenario) {
  const Value* stack = entry.find("stack");
  if (!stack) return entry;

  const std::vector<Value> names = stack->items;  // a copy, because the entry grows
  for (const Value& name : names) {
    const bool is_protocol = &name == &names.back();
    const ComponentInfo* component = find_component(is_protocol ? ProtocolKind::kName : LayerKind::kName, name.text);
    if (!component || edition_options_of(*component).empty()) continue;

    const Value* given = entry.find(name.text);
    Value options = given && given->kind != Value::Kind::null ? *given : Value::map(name.at);
    add_edition_options(options, *component, scenario);
    if (!options.entries.empty()) entry.set(name.text, std::move(options));
  }
  return entry;
}

bool is_edition_option(const Scenario& scenario, std::string_view option, std::string_view value) {
  for (const ComponentInfo& component : all_components())
    for (const EditionOption& given : edition_options_of(component))
      if (scenario.edition >= given.edition && given.option == option && given.value == value) return true;
  return false;
}

bool stands_alone(const Value& document) {
  return document.find("agents") != nullptr;
}

}  // namespace conclave
