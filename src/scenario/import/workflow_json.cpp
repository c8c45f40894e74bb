// WfCommons. Up to schema 1.4 everything about a task stands in one place, and tasks name each other; from 1.5 on there
// is a specification (tasks and files, by their ids) and an execution (run times and programs).

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "core/json.hpp"
#include "scenario/import/workflow.hpp"

namespace conclave {

namespace {

using SortedJson = nlohmann::json;

class WfCommons {
 public:
  WfCommons(std::string_view text, ComputeSpeed speed) : text_(text), speed_(speed), document_(parsed(text)) {}

  std::vector<WorkflowTask> read() {
    const SortedJson& workflow = in(document_, "workflow");
    const SortedJson& specification = workflow.contains("specification") ? workflow["specification"] : workflow;
    note_files(specification);
    note_execution(in(workflow, "execution"));
    const SortedJson& tasks = specification.contains("jobs") ? specification["jobs"] : in(specification, "tasks");
    if (!tasks.is_array())
      throw WorkflowError("there is no list `workflow.specification.tasks`, nor `workflow.tasks`, as WfCommons has it");
    for (const SortedJson& task : tasks) read_task(task);
    for (const SortedJson& task : tasks) link(task);
    return std::move(tasks_);
  }

 private:
  static SortedJson parsed(std::string_view text) {
    try {
      return parse_json<SortedJson>(text);
    } catch (const SortedJson::parse_error& error) {
      const std::string_view what =
          error.what();  // "[json.exception.parse_error.101] parse error at line 1, column 2: …"
      const std::size_t at = what.find("line ");
      throw WorkflowError(std::string(at == what.npos ? what : what.substr(at)));
    }
  }

  /// The value under a key, or null.
  static const SortedJson& in(const SortedJson& map, const char* key) {
    static const SortedJson kNone;
    return map.is_object() && map.contains(key) ? map[key] : kNone;
  }
  /// Under the first of these keys that is there: schemas have renamed some.
  static const SortedJson& in(const SortedJson& map, const char* key, const char* before) {
    const SortedJson& found = in(map, key);
    return found.is_null() ? in(map, before) : found;
  }
  static std::string text_in(const SortedJson& map, const char* key) {
    const SortedJson& found = in(map, key);
    return found.is_string() ? found.get<std::string>() : std::string();
  }

  static std::string as_text(const SortedJson& value) {
    return value.is_string() ? value.get<std::string>() : json_line(value);
  }

  double number(const SortedJson& value, const std::string& what) const {
    return workflow_number(as_text(value), text_, what);
  }
  std::uint64_t bytes(const SortedJson& value, const std::string& what) const {
    return value.is_null() ? 0 : static_cast<std::uint64_t>(number(value, what));
  }

  void note_files(const SortedJson& specification) {
    for (const SortedJson& file : in(specification, "files")) {
      const std::string id = text_in(file, "id");
      sizes_[id] = bytes(in(file, "sizeInBytes"), fmt::format("the size of `{}`", id));
    }
  }

  void note_execution(const SortedJson& execution) {
    for (const SortedJson& task : in(execution, "tasks")) executed_[text_in(task, "id")] = &task;
  }

  void read_task(const SortedJson& written) {
    WorkflowTask task;
    task.name = text_in(written, "name");
    task.id = text_in(written, "id").empty() ? task.name : text_in(written, "id");
    if (task.name.empty()) task.name = task.id;
    if (task.id.empty()) throw WorkflowError(fmt::format("task {} has neither `id` nor `name`", tasks_.size() + 1));
    const auto known = executed_.find(task.id);
    const SortedJson& run = known == executed_.end() ? written : *known->second;
    task.skill = text_in(written, "category");
    if (task.skill.empty()) task.skill = text_in(in(run, "command"), "program");
    if (task.skill.empty() && task.name != task.id) task.skill = task.name;  // which is then that of the program
    const SortedJson& runtime = in(run, "runtimeInSeconds", "runtime");
    if (!runtime.is_null())
      task.flops = number(runtime, fmt::format("the run time of `{}`", task.id)) * static_cast<double>(speed_.flops);
    for (const SortedJson& file : in(written, "inputFiles")) task.takes.push_back(as_text(file));
    for (const SortedJson& file : in(written, "outputFiles")) task.makes[as_text(file)] = sizes_[as_text(file)];
    for (const SortedJson& file : in(written, "files")) {
      const std::string name = text_in(file, "path") + text_in(file, "name");
      if (text_in(file, "link") == "input")
        task.takes.push_back(name);
      else
        task.makes[name] = bytes(in(file, "sizeInBytes", "size"), fmt::format("the size of `{}`", name));
    }
    const auto at = static_cast<std::uint32_t>(tasks_.size());
    if (task.name != task.id) by_name_.emplace(task.name, at);
    by_id_.emplace(task.id, at);
    tasks_.push_back(std::move(task));
  }

  /// A dependency may be written at either end, by id or, in older files, by name.
  void link(const SortedJson& written) {
    const std::string own = text_in(written, "id").empty() ? text_in(written, "name") : text_in(written, "id");
    for (const SortedJson& parent : in(written, "parents")) tasks_[find(own)].after.push_back(id_of(parent));
    for (const SortedJson& child : in(written, "children")) {
      const std::string id = id_of(child);
      if (!by_id_.contains(id))
        throw WorkflowError(fmt::format("{}`{}` comes before `{}`, which is no task", line_of(text_, id), own, id));
      tasks_[find(id)].after.push_back(own);
    }
  }
  std::uint32_t find(const std::string& id) const { return by_id_.at(id); }
  std::string id_of(const SortedJson& reference) const {
    const std::string text = as_text(reference);
    const auto named = by_name_.find(text);
    return by_id_.contains(text) || named == by_name_.end() ? text : tasks_[named->second].id;
  }

  const std::string_view text_;
  const ComputeSpeed speed_;
  const SortedJson document_;
  std::map<std::string, std::uint64_t> sizes_;
  std::map<std::string, const SortedJson*> executed_;
  std::map<std::string, std::uint32_t> by_id_, by_name_;
  std::vector<WorkflowTask> tasks_;
};

}  // namespace

std::vector<WorkflowTask> read_wfcommons(std::string_view text, ComputeSpeed speed) {
  return WfCommons(text, speed).read();
}

}  // namespace conclave
