#include "simulator/scenario/document/override.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <vector>

#include "core/component.hpp"
#include "core/options/keyed_list.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/document/replaced_stack.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

constexpr std::string_view kForm = "expected `path=value`, such as `agents.replica.count=7` or `checks[0]=agreement`";

/// One step of a path: a key, or a position in a list.
struct Step {
  std::string key;
  std::optional<std::size_t> position{};
};

/// The position `[+]`, which adds an entry at the end of a list.
constexpr std::size_t kAppend = std::string::npos;

/// Reads `[n]` off the front of `path`.
std::optional<std::size_t> take_position(std::string_view& path) {
  if (path.starts_with("[+]")) return path.remove_prefix(3), kAppend;
  std::size_t position = 0;
  const auto [end, failed] = std::from_chars(path.data() + 1, path.data() + path.size(), position);
  if (failed != std::errc() || end == path.data() + path.size() || *end != ']' || position == kAppend)
    return std::nullopt;
  path.remove_prefix(static_cast<std::size_t>(end + 1 - path.data()));
  return position;
}

/// The steps of `a.b[0].c`; empty if it has not this form.
std::vector<Step> parse_path(std::string_view path) {
  std::vector<Step> steps;
  while (true) {
    const std::string_view key = path.substr(0, path.find_first_of(".["));
    if (key.empty()) return {};
    steps.push_back({std::string(key)});
    path.remove_prefix(key.size());
    while (path.starts_with('[')) {
      const auto position = take_position(path);
      if (!position) return {};
      steps.push_back({"", *position});
    }
    if (path.empty()) return steps;
    if (path[0] != '.' || steps.size() > kScenarioDepthMax) return {};
    path.remove_prefix(1);
  }
}

void place_everything(Value& value, Location at) {
  value.at = at;
  for (Value& item : value.items) place_everything(item, at);
  for (Value::Entry& entry : value.entries) {
    entry.at = at;
    place_everything(entry.value, at);
  }
}

std::optional<Value> parse_value(std::string_view text, Location at, Diagnostics& diagnostics) {
  if (text.empty()) return Value();
  Diagnostics found;
  std::optional<Value> value = parse_yaml(text, found);
  for (const Diagnostic& problem : found.all())
    diagnostics.error(at, fmt::format("the value, column {}: {}", problem.at.column, problem.message), problem.hint);
  return value;
}

/// The entry of a list of groups that has this name.
Value* find_group(Value& list, std::string_view name, Location at, Diagnostics& diagnostics) {
  std::vector<std::string> names;
  for (Value& item : list.items) {
    const Value* group = item.find("group");
    if (!group) continue;
    if (group->text == name) return &item;
    names.push_back(group->text);
  }
  if (names.empty()) {
    diagnostics.error(at, fmt::format("the path before `{}` is a list", name), "name an entry by its position: `[0]`");
  } else {
    diagnostics.error(at, fmt::format("unknown group `{}`", name), suggestion(name, names));
  }
  return nullptr;
}

/// Where one step leads from `from`, or nullptr after reporting why it leads nowhere.
Value* walk(Value& from, const Step& step, Location at, Diagnostics& diagnostics) {
  if (step.position) {
    if (step.position == kAppend && from.kind == Value::Kind::null) from = Value::list({}, at);
    if (step.position == kAppend && from.is_list()) return &from.items.emplace_back();
    if (from.is_list() && *step.position < from.items.size()) return &from.items[*step.position];
    const std::string found = from.is_list() ? fmt::format("a list of {}", from.items.size()) : from.describe();
    const std::string position = step.position == kAppend ? "+" : std::to_string(*step.position);
    diagnostics.error(at, fmt::format("`[{}]` leads nowhere: there is {}", position, found));
    return nullptr;
  }
  if (from.is_list()) return find_group(from, step.key, at, diagnostics);
  if (from.kind == Value::Kind::null) from = Value::map(at);
  // A bare name is short for `{ NAME: {} }`.
  if (from.is_scalar() && from.text == step.key) from = Value::map(from.at);
  if (!from.is_map()) {
    diagnostics.error(at, fmt::format("`{}` leads nowhere: there is {}", step.key, from.describe()));
    return nullptr;
  }
  if (Value* present = from.find(step.key)) return present;
  Value missing;
  missing.at = at;
  from.set(step.key, std::move(missing));
  return from.find(step.key);
}

/// The options below a key of `table`, or below a key of a group if that is null. Null if they are unknown.
const ParamTable* options_below(const ParamTable* table, std::string_view key) {
  if (table) {
    const auto param = std::ranges::find(table->params(), key, &ParamTable::Param::name);
    if (param == table->params().end()) return nullptr;
    if (param->section) return param->section;
  }
  const ComponentInfo* component = find_component(ProtocolKind::kName, key);
  if (!component) component = find_component(LayerKind::kName, key);
  return component ? static_cast<const ParamTable*>(component->params) : nullptr;
}

/// The form of the option that the steps before `end` lead to. Null unless it is a keyed list in a group's stack.
const KeyedList* keyed_list_before(const std::vector<Step>& steps, std::size_t end) {
  constexpr std::size_t kComponentStep = 2;  // as in `agents.GROUP.COMPONENT`
  if (end <= kComponentStep + 1 || steps[0].key != "agents" || steps[end].position) return nullptr;
  const ParamTable* table = nullptr;
  for (std::size_t i = kComponentStep; i < end; i++) {
    table = steps[i].position ? nullptr : options_below(table, steps[i].key);
    if (!table) return nullptr;
  }
  for (const KeyedList& list : keyed_lists())
    if (&list.section() == table) return &list;
  return nullptr;
}

/// The item that `name` stands for, which is appended if there is none. Its key may have options: `{ NAME: {...} }`.
Value& keyed_item(Value& list, const KeyedList& form, const std::string& name, Location at) {
  for (Value& item : list.items)
    if (const Value* key = item.is_map() ? item.find(form.key) : nullptr)
      if (key->is_map() ? key->find(name) != nullptr : key->text == name) return item;
  Value& item = list.items.emplace_back(Value::map(at));
  item.set(std::string(form.key), Value::scalar(name, false, at));
  return item;
}

/// Takes one step into a keyed list without losing its other entries, or the other options of that entry. `assigned` is
/// null unless the step is the last one.
Value* walk_keyed(Value& list, const KeyedList& form, const Step& step, Value* assigned, Location at,
                  Diagnostics& diagnostics) {
  if (list.kind == Value::Kind::null) {
    list = form.defaults();
    place_everything(list, at);
  }
  Value* entry = list.is_list() ? &keyed_item(list, form, step.key, at) : walk(list, step, at, diagnostics);
  if (!entry) return nullptr;
  if (!assigned && entry->is_scalar()) {
    Value section = Value::map(entry->at);
    section.set(std::string(form.short_key), std::move(*entry));
    *entry = std::move(section);
  } else if (assigned && !assigned->is_map() && entry->is_map()) {
    return walk(*entry, {std::string(form.short_key)}, at, diagnostics);
  } else if (assigned && list.is_list() && !assigned->find(form.key)) {
    assigned->set(std::string(form.key), *entry->find(form.key));
  }
  return entry;
}

/// The whole paths for one that begins with the name of a group, or that is only `count`. `key` is its first key. The
/// loader finds the place of any other misplaced key.
std::vector<std::string> paths_below_agents(const Value& document, const std::string& key, std::string_view path) {
  const Value* groups = document.is_map() && !document.find(key) ? document.find("agents") : nullptr;
  if (!groups || std::ranges::count(ScenarioSection::params().names(), key) > 0) return {};
  std::vector<std::string> paths;
  for (const Value& group : groups->items) {
    const Value* name = group.is_map() ? group.find("group") : nullptr;
    if (name && name->text == key) {
      // A group often has the name of its protocol, as in `bidder.capacity`.
      const std::string_view rest = path.substr(std::min(path.size(), key.size() + 1));
      const std::string_view next = rest.substr(0, rest.find_first_of(".["));
      const ParamTable* options = options_below(nullptr, key);
      const bool is_option = options && std::ranges::count(options->names(), next) > 0;
      return {fmt::format("agents.{}{}", is_option ? key + "." : "", path)};
    }
    if (name && path == "count") paths.push_back(fmt::format("agents.{}.count", name->text));
  }
  return paths;
}

}  // namespace

bool overrides_include(std::string_view assignment) {
  return assignment.substr(0, assignment.find_first_of("=[.")) == "include";
}

void apply_override(Value& document, std::string_view assignment, Location at, Diagnostics& diagnostics) {
  const std::size_t equals = assignment.find('=');
  const std::vector<Step> steps = parse_path(assignment.substr(0, equals));
  if (equals == std::string_view::npos || steps.empty())
    return diagnostics.error(at, "this is not of the form `path=value`", std::string(kForm));
  if (const auto meant = paths_below_agents(document, steps[0].key, assignment.substr(0, equals)); !meant.empty())
    return diagnostics.error(at, unknown_key(steps[0].key),
                             fmt::format("did you mean `{}`?", join_text(meant, "` or `")));
  std::optional<Value> value = parse_value(assignment.substr(equals + 1), at, diagnostics);
  if (!value) return;
  Value* target = &document;
  Value* group = nullptr;  // if the path leads into its stack
  Value old_stack;
  for (const Step& step : steps) {
    if (steps.size() > 2 && &step == &steps[2] && steps[0].key == "agents" && step.key == "stack" &&
        target->find("stack")) {
      group = target;
      old_stack = *group->find("stack");
    }
    const KeyedList* form = keyed_list_before(steps, static_cast<std::size_t>(&step - steps.data()));
    target = form ? walk_keyed(*target, *form, step, &step == &steps.back() ? &*value : nullptr, at, diagnostics)
                  : walk(*target, step, at, diagnostics);
    if (!target) return;
  }
  *target = std::move(*value);
  place_everything(*target, at);
  if (group) remove_replaced_options(*group, old_stack, Value(*group->find("stack")));
}

}  // namespace conclave
