#include "scenario/edition.hpp"

#include <algorithm>
#include <utility>

#include "core/group_stack.hpp"
#include "scenario/draft.hpp"
#include "scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// Each applies to the shipped protocols that have an option of that name.
constexpr std::pair<const char*, const char*> kThirdEditionOptions[] = {{"switch_roles", "true"},
                                                                        {"single_computation", "true"},
                                                                        {"expected_final_state", "exited_or_listening"},
                                                                        {"outside_changes", "refuse"}};

}  // namespace

EditionDefaults edition_defaults(const Scenario& scenario) {
  const int edition = scenario.edition;
  return {.crypto = {.signatures = edition >= 2 ? SignatureScheme::modelled : SignatureScheme::ed25519},
          .placement = edition >= 3 ? PlacementOrder::spread : PlacementOrder::packed,
          .sizes_regions = edition >= 3,
          .opens_loops = edition >= 3};
}

// Edition 1 adds no key to the resolved scenario, whose hash is stored with results.
void apply_edition(Draft& draft) {
  ScenarioSection& section = draft.section;
  Scenario& scenario = draft.scenario;
  scenario.edition = static_cast<int>(section.edition.value_or(1));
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
    if (!section.promised_checks && !draft.document.find("checks"))
      section.promised_checks = PromisedChecks{.of_stacks = true};
  }
  scenario.stop_early = section.stop_early.value_or(false);
  scenario.stop_after_work = section.stop_after_work;
  scenario.results = section.results.value_or(ResultsSection());
}

Value with_edition_options(Value entry, const Scenario& scenario) {
  const Value* stack = entry.find("stack");
  if (scenario.edition < 3 || !stack || stack->items.empty()) return entry;
  const Value name = stack->items.back();
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, name.text);
  if (!protocol || !is_shipped(*protocol)) return entry;
  for (const auto& [option, value] : kThirdEditionOptions) {
    if (!contains(protocol->params->names(), option)) continue;
    if (const Value* given = entry.find(name.text); !given || given->kind == Value::Kind::null)
      entry.set(name.text, Value::map(name.at));
    Value& options = *entry.find(name.text);
    if (options.is_map() && !options.find(option)) options.set(option, Value::scalar(value, false, options.at));
  }
  return entry;
}

bool is_edition_option(const Scenario& scenario, std::string_view option, std::string_view value) {
  return scenario.edition >= 3 && std::ranges::any_of(kThirdEditionOptions, [&](const auto& given) {
           return given.first == option && given.second == value;
         });
}

bool stands_alone(const Value& document) {
  const auto has = [&document](std::string_view key) { return document.find(key) != nullptr; };
  const bool may_be_short = option_in<std::uint32_t>(&document, "edition").value_or(1) >= 3;
  return has("agents") && (may_be_short || (has("seed") && has("platform") && has("stop_at")));
}

}  // namespace conclave
