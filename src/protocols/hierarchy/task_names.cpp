#include "protocols/hierarchy/task_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/text/utf8.hpp"
#include "protocols/hierarchy/task_graph.hpp"

namespace conclave {

namespace {

/// An unquoted integer is a position, even if a task has it as its name.
bool is_task_name(const Value& reference) {
  return reference.is_scalar() &&
         (reference.quoted || reference.text.find_first_not_of("-0123456789") != std::string::npos);
}

/// The entries of a task's `after`, which is a list or a single entry.
template <class TaskValue>
std::span<TaskValue> written_predecessors(TaskValue& task) {
  TaskValue* after = task.is_map() ? task.find("after") : nullptr;
  if (!after) return {};
  return after->is_scalar() ? std::span<TaskValue>(after, 1) : std::span<TaskValue>(after->items);
}

bool has_named_predecessor(const Value& task) {
  return std::ranges::any_of(written_predecessors(task), is_task_name);
}

/// Imported workflows and resolved scenarios write every predecessor as a position. Both quote the names and list
/// `takes`. In a workflow all values have the place of the file's name, and a resolved task has every option.
bool is_generated_task(const Value& task) {
  static const Value defaults = ParamType<TaskSection>::write(TaskSection());
  const Value *name = task.find("name"), *takes = task.find("takes");
  const auto is_written = [&](const Value::Entry& option) { return task.find(option.key) != nullptr; };
  return name && name->quoted &&
         ((takes && takes->at == name->at) || std::ranges::all_of(defaults.entries, is_written));
}

/// Gives one error for all positions that are also the name of a different task.
void reject_ambiguous_positions(const Value& graph, Diagnostics& diagnostics) {
  std::map<std::string_view, std::size_t> numbered;
  for (std::size_t position = 0; position < graph.items.size(); position++) {
    const Value* name = graph.items[position].is_map() ? graph.items[position].find("name") : nullptr;
    if (name && !name->text.empty() && is_digit(name->text[0]) && name->text != std::to_string(position))
      numbered.try_emplace(name->text, position);
  }

  const Value* first = nullptr;
  std::uint64_t count = 0;
  for (const Value& task : graph.items)
    for (const Value& reference : written_predecessors(task)) {
      if (is_task_name(reference) || !numbered.contains(reference.text) || is_generated_task(task)) continue;
      if (count++ == 0) first = &reference;
    }

  if (!first) return;
  diagnostics.error(first->at,
                    fmt::format("`{0}` in `after` means the task at position {0}, counted from 0, but the task named "
                                "`{0}` is at position {1}{2}",
                                first->text, numbered.at(first->text),
                                count > 1 ? fmt::format(" ({} entries are ambiguous)", count) : ""),
                    fmt::format("write the name of the task in quotes, as in `\"{}\"`", first->text));
}

class TaskPositions {
 public:
  explicit TaskPositions(const Value& graph) {
    for (std::size_t position = 0; const Value& task : graph.items) {
      const Value* name = task.is_map() ? task.find("name") : nullptr;
      if (name && !name->text.empty()) by_name_[name->text].push_back(position);
      position++;
    }
  }

  /// The position of the task that `name` refers to in the `after` of the task at `successor`.
  std::optional<std::size_t> resolve(const Value& name, std::size_t successor, Diagnostics& diagnostics) const {
    const auto known = by_name_.find(name.text);
    if (known == by_name_.end()) {
      diagnostics.error(name.at, fmt::format("no task is named `{}`", name.text), hint(name.text, successor));
      return std::nullopt;
    }

    const std::vector<std::size_t>& positions = known->second;
    if (positions.size() > 1) {
      diagnostics.error(
          name.at, fmt::format("{} tasks are named `{}`", positions.size(), name.text),
          fmt::format("expected a unique `name`, or a position such as {} or {}", positions[0], positions[1]));
      return std::nullopt;
    }

    if (positions.front() < successor) return positions.front();
    diagnostics.error(name.at, fmt::format("`{}` is not listed before the task that needs it", name.text),
                      "expected a task that is above this one in `graph`");
    return std::nullopt;
  }

 private:
  std::string hint(const std::string& wanted, std::size_t successor) const {
    std::vector<std::string> valid;
    for (const auto& [name, positions] : by_name_)
      if (positions.size() == 1 && positions.front() < successor) valid.push_back(name);
    return valid.empty() ? "expected the `name` of an earlier task, or its position from 0" : suggestion(wanted, valid);
  }

  std::map<std::string, std::vector<std::size_t>> by_name_;
};

/// Reads tasks whose predecessors are positions. A task takes a kilobyte, so a workflow's list is allocated only once.
bool read_numbered_tasks(const Value& graph, void* target, Diagnostics& diagnostics) {
  if (!graph.is_list()) return ParamKindOf<std::vector<TaskSection>>::read(graph, target, diagnostics);

  std::vector<TaskSection> tasks;
  tasks.reserve(graph.items.size());
  for (const Value& item : graph.items)
    if (auto task = ParamType<TaskSection>::read(item, diagnostics)) tasks.push_back(std::move(*task));
  *static_cast<std::vector<TaskSection>*>(target) = std::move(tasks);
  return true;
}

bool read_task_list(const Value& written, void* target, Diagnostics& diagnostics) {
  reject_ambiguous_positions(written, diagnostics);
  if (std::ranges::none_of(written.items, has_named_predecessor))
    return read_numbered_tasks(written, target, diagnostics);

  const TaskPositions positions(written);
  Value graph = written;
  for (std::size_t task = 0; task < graph.items.size(); task++) {
    for (Value& reference : written_predecessors(graph.items[task])) {
      if (diagnostics.count() >= kDiagnosticsMax) return false;
      if (!is_task_name(reference)) continue;
      const std::size_t position = positions.resolve(reference, task, diagnostics).value_or(0);
      reference = Value::scalar(std::to_string(position), false, reference.at);
    }
  }
  return diagnostics.count() < kDiagnosticsMax && read_numbered_tasks(graph, target, diagnostics);
}

}  // namespace

const ParamKind& task_list_kind() {
  static const ParamKind kind = [] {
    ParamKind list = ParamKindOf<std::vector<TaskSection>>::get();
    list.read = read_task_list;
    return list;
  }();
  return kind;
}

const ParamKind& predecessor_list_kind() {
  static const ParamKind kind = [] {
    ParamKind list = ParamKindOf<std::vector<std::uint32_t>>::get();
    list.read = [](const Value& written, void* target, Diagnostics& diagnostics) {
      const auto read = ParamKindOf<std::vector<std::uint32_t>>::read;
      return written.is_scalar() ? read(Value::list({written}, written.at), target, diagnostics)
                                 : read(written, target, diagnostics);
    };
    list.name = [] { return std::string("list of: integer or text"); };
    list.schema = [] {
      return std::string(R"({"type":["array","integer","string"],)"
                         R"("items":{"anyOf":[{"type":"integer","minimum":0},{"type":"string"}]}})");
    };
    return list;
  }();
  return kind;
}

}  // namespace conclave
