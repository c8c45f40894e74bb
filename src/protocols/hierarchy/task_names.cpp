#include "protocols/hierarchy/task_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/hierarchy/task_graph.hpp"

namespace conclave {

namespace {

/// An unquoted integer is a position, even if a task has it as its name.
bool is_task_name(const Value& reference) {
  return reference.is_scalar() &&
         (reference.quoted || reference.text.find_first_not_of("-0123456789") != std::string::npos);
}

bool has_named_predecessor(const Value& task) {
  const Value* after = task.is_map() ? task.find("after") : nullptr;
  return after && std::ranges::any_of(after->items, is_task_name);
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

bool read_task_list(const Value& written, void* target, Diagnostics& diagnostics) {
  using TaskList = ParamKindOf<std::vector<TaskSection>>;
  if (std::ranges::none_of(written.items, has_named_predecessor)) return TaskList::read(written, target, diagnostics);
  const TaskPositions positions(written);
  Value graph = written;
  for (std::size_t task = 0; task < graph.items.size() && diagnostics.count() < kDiagnosticsMax; task++) {
    if (!has_named_predecessor(graph.items[task])) continue;
    for (Value& reference : graph.items[task].find("after")->items) {
      if (!is_task_name(reference)) continue;
      const std::size_t position = positions.resolve(reference, task, diagnostics).value_or(0);
      reference = Value::scalar(std::to_string(position), false, reference.at);
    }
  }
  return diagnostics.count() < kDiagnosticsMax && TaskList::read(graph, target, diagnostics);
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
    list.name = [] { return std::string("list of: integer or text"); };
    list.schema = [] {
      return std::string(R"({"type":"array","items":{"anyOf":[{"type":"integer","minimum":0},{"type":"string"}]}})");
    };
    return list;
  }();
  return kind;
}

}  // namespace conclave
