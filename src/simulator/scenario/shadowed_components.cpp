#include "simulator/scenario/shadowed_components.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/record.hpp"
#include "core/record_names.hpp"

namespace conclave {

namespace {

bool has_key_or_text(const Value& value, std::string_view name) {
  const auto is_in_item = [&](const Value& item) { return has_key_or_text(item, name); };
  const auto is_in_entry = [&](const Value::Entry& entry) { return entry.key == name || is_in_item(entry.value); };
  return value.text == name || std::ranges::any_of(value.items, is_in_item) ||
         std::ranges::any_of(value.entries, is_in_entry);
}

/// An outcome runs although no scenario names it.
bool may_use_component(const Scenario& scenario, std::string_view kind, std::string_view name) {
  if (kind == CheckerKind::kName) return std::ranges::count(scenario.checks, name, &CheckerCatalog::Chosen::name) > 0;
  return kind == OutcomeKind::kName || has_key_or_text(scenario.resolved, name);
}

void note_shadowed_records(const Scenario& scenario, Diagnostics& diagnostics) {
  for (const RecordType* type : shadowed_record_types()) {
    if (!has_key_or_text(scenario.resolved, type->name)) continue;

    const std::string built_in = selecting_name(*type);
    diagnostics.note("shadowed_component",
                     fmt::format("`{}` is your own message or event, so the built-in one of that name is `{}` here",
                                 type->name, built_in),
                     {{"component", type->name}, {"built_in", built_in}});
  }
}

}  // namespace

void note_shadowed_components(const Scenario& scenario, Diagnostics& diagnostics) {
  for (const ComponentInfo& component : all_components()) {
    const std::string_view kind = component.kind, name = component.name;
    const std::string_view built_in = built_in_component_name(kind, name);
    if (built_in == name) continue;
    if (!may_use_component(scenario, kind, name) && !may_use_component(scenario, kind, built_in)) continue;

    const std::string text =
        fmt::format("`{0}` is your own {1}, so the built-in {1} of that name is `{2}` here", name, kind, built_in);
    if (kind == CheckerKind::kName) {
      diagnostics.note("shadowed_checker", text, {{"check", name}, {"built_in", built_in}});
    } else {
      diagnostics.note("shadowed_component", text, {{"component", name}, {"built_in", built_in}});
    }
  }

  note_shadowed_records(scenario, diagnostics);
}

}  // namespace conclave
