#include "simulator/scenario/document/replaced_stack.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/options/application_options.hpp"

namespace conclave {

namespace {

/// The key of a group under which options wait for the new protocol, as `{ OPTION: [OLD_PROTOCOL, VALUE] }`.
constexpr const char* kSetAsideKey = "options of the replaced protocol";

bool is_partly_overridden(const Value& value) {
  return value.at.line == 0 || std::ranges::any_of(value.items, is_partly_overridden) ||
         std::ranges::any_of(value.entries, is_partly_overridden, &Value::Entry::value);
}

/// The entries of `per_agent` stay, because later overrides name them by their positions.
void remove_from_entries(Value& group, const std::string& component) {
  Value* entries = group.find("per_agent");
  if (!entries) return;

  const auto leaves = [&](const Value::Entry& key) { return key.key == component && !is_partly_overridden(key.value); };
  for (Value& entry : entries->items) std::erase_if(entry.entries, leaves);
}

void set_application_options_aside(Value& group, const Value& protocol) {
  for (const ApplicationOption& option : application_options()) {
    const Value* options = group.find(protocol.text);
    const Value* stated = options->is_map() ? options->find(option.name) : nullptr;
    if (!stated) continue;

    Value entry = Value::list({protocol, *stated}, stated->at);
    if (!group.find(kSetAsideKey)) group.set(kSetAsideKey, Value::map(group.at));
    group.find(kSetAsideKey)->set(std::string(option.name), std::move(entry));
  }
}

/// Returns null if the protocol is unknown, or lacks the option.
const ParamTable::Param* application_param(std::string_view protocol, const ApplicationOption& option) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, protocol);
  if (!info || info->family != option.family) return nullptr;

  for (const ParamTable::Param& param : info->params->params())
    if (param.name == option.name && param.type == option.type()) return &param;
  return nullptr;
}

bool is_written_alike(const Value& first, const Value& second) {
  const auto are_entries_alike = [](const Value::Entry& one, const Value::Entry& other) {
    return one.key == other.key && is_written_alike(one.value, other.value);
  };
  return first.text == second.text && std::ranges::equal(first.items, second.items, is_written_alike) &&
         std::ranges::equal(first.entries, second.entries, are_entries_alike);
}

/// An option that selects a component is named after its kind. Its default is never a user's namesake.
bool is_default_of_param(const Value& value, const ParamTable::Param& param) {
  const std::string_view usual = component_names().usual_name(param.name, param.default_value);
  return value.is_scalar() && value.text == built_in_component_name(param.name, usual);
}

void restore_application_option(Value& group, const ApplicationOption& option, const std::string& old_protocol,
                                const Value& value, Diagnostics& diagnostics) {
  const ParamTable::Param* old_param = application_param(old_protocol, option);
  if (!old_param || is_default_of_param(value, *old_param)) return;

  // The loader reports a malformed group.
  const Value* name = group.find("group");
  const Value* stack = group.find("stack");
  if (!name || !stack || stack->items.empty()) return;

  const std::string protocol = stack->items.back().text;
  const Value* given = group.find(protocol);
  Value options = given && given->kind != Value::Kind::null ? *given : Value::map(value.at);
  if (!options.is_map()) return;

  const std::string path = fmt::format("agents.{}.{}.{}", name->text, old_protocol, option.name);
  const std::string loss =
      fmt::format("`{}` runs without the `{}` that the scenario gives to `{}`", name->text, option.name, old_protocol);

  if (const Value* own = options.find(option.name)) {
    if (is_written_alike(*own, value)) return;
    diagnostics.note("lost_option", fmt::format("{}, because that of `{}` replaces all of it", loss, protocol),
                     {{"option", path}, {"protocol", protocol}});
  } else if (application_param(protocol, option)) {
    options.set(std::string(option.name), value);
    group.set(protocol, std::move(options));
  } else {
    diagnostics.error(value.at, fmt::format("{}, because `{}` has no such option", loss, protocol),
                      fmt::format("if this is intended, also set `agents.{}.{}` to `null`", name->text, old_protocol));
  }
}

}  // namespace

void remove_replaced_options(Value& group, const Value& old_stack, const Value& new_stack) {
  for (const Value& component : old_stack.items) {
    if (std::ranges::count(new_stack.items, component.text, &Value::text) > 0) continue;
    remove_from_entries(group, component.text);

    const Value* options = group.find(component.text);
    if (!options || (options->kind != Value::Kind::null && is_partly_overridden(*options))) continue;

    if (&component == &old_stack.items.back()) set_application_options_aside(group, component);
    std::erase_if(group.entries, [&](const Value::Entry& entry) { return entry.key == component.text; });
  }
}

void restore_application_options(Value& document, Diagnostics& diagnostics) {
  Value* groups = document.is_map() ? document.find("agents") : nullptr;
  if (!groups) return;

  for (Value& group : groups->items) {
    const auto entry = std::ranges::find(group.entries, kSetAsideKey, &Value::Entry::key);
    if (entry == group.entries.end() || !entry->value.is_map()) continue;
    const Value set_aside = std::move(entry->value);
    group.entries.erase(entry);

    std::string removed;  // The old protocol, if its options were set to `null` after the stack was replaced.
    for (const ApplicationOption& option : application_options()) {
      const Value* kept = set_aside.find(option.name);
      if (!kept || kept->items.size() != 2) continue;

      const std::string& old_protocol = kept->items[0].text;
      if (const Value* options = group.find(old_protocol); options && options->kind == Value::Kind::null) {
        removed = old_protocol;
      } else {
        restore_application_option(group, option, old_protocol, kept->items[1], diagnostics);
      }
    }
    std::erase_if(group.entries, [&](const Value::Entry& each) { return each.key == removed; });
  }
}

}  // namespace conclave
