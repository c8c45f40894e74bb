// WfCommons. Up to schema 1.4 a task is one object, and tasks refer to each other by name. From 1.5 on a workflow has a
// specification (tasks and files, by id) and an execution (run times and programs).

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/import/tables/sheet.hpp"
#include "simulator/import/workflows/workflow_graph.hpp"

namespace conclave {

namespace {

using SortedJson = nlohmann::json;

/// Printing a value for a message is recursive, so deep nesting would overflow the stack.
void check_json_depth(const WorkflowSource& source) {
  constexpr int kDepthMax = 1000;
  const std::string_view text = source.text();
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); i++) {
    const char c = text[i];
    if (c == '"') quoted = !quoted;
    if (quoted && c == '\\') i++;
    if (!quoted) depth += (c == '[' || c == '{') - (c == ']' || c == '}');
    if (depth > kDepthMax) source.fail(i, {}, fmt::format("values are nested more than {} deep", kDepthMax));
  }
}

SortedJson parse_workflow_json(const WorkflowSource& source) {
  check_json_depth(source);
  try {
    return parse_json<SortedJson>(source.text());
  } catch (const SortedJson::exception& error) {
    // The library's message has the form "[json.exception.parse_error.101] parse error at line 1, column 2: ...".
    std::string_view what = error.what();
    what.remove_prefix(what.find("] ") + 2);
    if (constexpr std::string_view kPrefix = "parse error at "; what.starts_with(kPrefix))
      what.remove_prefix(kPrefix.size());
    source.fail(std::nullopt, {}, what);
  }
}

class WfCommonsReader {
 public:
  WfCommonsReader(WorkflowGraph& graph, std::optional<ComputeSpeed> speed)
      : graph_(graph), source_(graph.source()), speed_(speed), document_(parse_workflow_json(source_)) {}

  void read() {
    const SortedJson& workflow = member(document_, "workflow");
    const SortedJson& specification = workflow.contains("specification") ? workflow["specification"] : workflow;
    const SortedJson& tasks = member(specification, "jobs", "tasks");
    if (!tasks.is_array())
      throw WorkflowError(
          "there is no list `workflow.specification.tasks` or `workflow.tasks`; expected a WfCommons file");

    nextflow_ = folded(text_of(member(document_, "runtimeSystem", "wms"), "name")) == "nextflow";
    for (const SortedJson& file : member(specification, "files")) {
      const std::string id = text_of(file, "id");
      sizes_[id] = size_of(file, id);
    }
    for (const SortedJson& task : member(member(workflow, "execution"), "tasks"))
      executed_[text_of(task, "id")] = &task;
    for (const SortedJson& machine :
         member(workflow.contains("execution") ? workflow["execution"] : workflow, "machines"))
      machines_[text_of(machine, "nodeName")] = &machine;

    for (std::uint32_t i = 0; i < tasks.size(); i++) read_task(tasks[i], i);
    for (std::uint32_t i = 0; i < tasks.size(); i++) read_dependencies(tasks[i], i);
  }

 private:
  /// The value under a key, or null.
  static const SortedJson& member(const SortedJson& object, const char* key) {
    static const SortedJson kNull;
    return object.is_object() && object.contains(key) ? object[key] : kNull;
  }
  /// Tries two keys, for those that differ between versions of the schema.
  static const SortedJson& member(const SortedJson& object, const char* key, const char* other_key) {
    const SortedJson& found = member(object, key);
    return found.is_null() ? member(object, other_key) : found;
  }
  static std::string text_of(const SortedJson& object, const char* key) {
    const SortedJson& found = member(object, key);
    return found.is_string() ? found.get<std::string>() : std::string();
  }
  static std::string as_text(const SortedJson& value) {
    return value.is_string() ? value.get<std::string>() : json_line(value);
  }
  static std::string id_of(const SortedJson& task) {
    std::string id = text_of(task, "id");
    return id.empty() ? text_of(task, "name") : id;
  }

  /// The text of the first of the keys that the object has, which is reported as read.
  std::optional<std::string> read_value(const SortedJson& object, std::initializer_list<const char*> keys,
                                        const char* read_as, std::string_view unit = {}) {
    for (const char* key : keys) {
      if (member(object, key).is_null()) continue;
      graph_.reads(key, read_as, unit);
      return as_text(member(object, key));
    }
    return std::nullopt;
  }

  std::uint64_t size_of(const SortedJson& file, const std::string& name) {
    const std::optional<std::string> size = read_value(file, {"sizeInBytes", "size"}, "data", "B");
    return size ? source_.bytes(*size, std::nullopt, name) : 0;
  }

  /// Returns the operations per second of the first machine that has run the task, or of the only one in the file.
  double speed_of(const SortedJson& run) {
    if (speed_) return static_cast<double>(speed_->flops);

    const SortedJson& named = member(run, "machines", "machine");
    const SortedJson& first = named.is_array() && !named.empty() ? named.front() : named;
    const auto machine = first.is_string()       ? machines_.find(first.get<std::string>())
                         : machines_.size() == 1 ? machines_.begin()
                                                 : machines_.end();

    const std::optional<std::string> clock =
        machine == machines_.end()
            ? std::nullopt
            : read_value(member(*machine->second, "cpu"), {"speedInMHz", "speed"}, "machine speed", "MHz");
    const double flops = clock ? source_.number(*clock, std::nullopt, "speed", machine->first) * 1e6 : 0;
    return flops > 0 ? flops : static_cast<double>(kWorkflowSpeed.flops);
  }

  void read_needs(const SortedJson& run, WorkflowTask& task) {
    constexpr std::uint64_t kKilobytesMax = 1'000'000'000'000'000;
    if (const auto seconds = read_value(run, {"runtimeInSeconds", "runtime"}, "run time", "s"))
      task.flops = source_.number(*seconds, std::nullopt, "run time", task.id) * speed_of(run);
    if (const auto cores = read_value(run, {"coreCount", "cores"}, "cores"))
      task.cores = source_.cores(*cores, std::nullopt, task.id);
    if (const auto bytes = read_value(run, {"memoryInBytes"}, "memory", "B"))
      task.memory_bytes = source_.bytes(*bytes, std::nullopt, task.id);
    else if (const auto kilobytes = read_value(run, {"memory"}, "memory", "kB"))
      task.memory_bytes = 1000 * std::min(source_.bytes(*kilobytes, std::nullopt, task.id), kKilobytesMax);
    if (const auto priority = read_value(run, {"priority"}, "priority"))
      task.priority = source_.priority(*priority, std::nullopt, task.id);

    for (auto entry = run.begin(); run.is_object() && entry != run.end(); ++entry)
      if (entry->is_number()) graph_.ignores(entry.key(), true);
  }

  void read_task(const SortedJson& written, std::uint32_t index) {
    WorkflowNode node;
    WorkflowTask& task = node.task;
    task.id = id_of(written);
    task.name = text_of(written, "name").empty() ? task.id : text_of(written, "name");
    if (task.id.empty()) throw WorkflowError(fmt::format("task {} has neither `id` nor `name`", index + 1));

    const auto executed = executed_.find(task.id);
    const SortedJson& run = executed == executed_.end() ? written : *executed->second;
    choose_skill(task, text_of(written, "category"), text_of(member(run, "command"), "program"));
    read_needs(run, task);
    read_files(written, node);

    if (task.name != task.id) by_name_.emplace(task.name, index);
    graph_.add_node(std::move(node));
  }

  /// In a Nextflow instance the program is a whole script. The name is the process, qualified by its workflows and
  /// perhaps followed by a tag: `RNASEQ.ALIGN (sample 1)`.
  void choose_skill(WorkflowTask& task, const std::string& category, const std::string& program) const {
    const bool named = task.name != task.id;
    const bool process = nextflow_ || program.find_first_of(named ? "\n " : "\n") != std::string::npos;
    if (!category.empty()) {
      task.skill = category;
    } else if (process) {
      task.skill = task.name.substr(0, task.name.find(" ("));
      task.skill_aliases = {program};
    } else {
      task.skill = program.empty() && named ? task.name : program;
    }
    if (process) task.skill_aliases.push_back(task.skill.substr(task.skill.find_last_of(".:") + 1));
  }

  void read_files(const SortedJson& written, WorkflowNode& node) {
    for (const SortedJson& file : member(written, "inputFiles")) node.inputs.insert(as_text(file));
    for (const SortedJson& file : member(written, "outputFiles")) {
      const auto size = sizes_.find(as_text(file));
      node.outputs[as_text(file)] = size == sizes_.end() ? 0 : size->second;
    }
    for (const SortedJson& file : member(written, "files")) {
      const std::string name = text_of(file, "path") + text_of(file, "name");
      if (folded(text_of(file, "link")) == "input")
        node.inputs.insert(name);
      else
        node.outputs[name] = size_of(file, name);
    }
  }

  /// A dependency may be written at either end, or at both.
  void read_dependencies(const SortedJson& written, std::uint32_t index) {
    for (const SortedJson& parent : member(written, "parents"))
      graph_.add_dependency(resolve(parent, written, "depends on"), index);
    for (const SortedJson& child : member(written, "children"))
      graph_.add_dependency(index, resolve(child, written, "has the child"));
  }

  /// A reference is an id or, in older files, a name.
  std::uint32_t resolve(const SortedJson& reference, const SortedJson& task, std::string_view relation) const {
    const std::string text = as_text(reference);
    if (const std::optional<std::uint32_t> found = graph_.find(text)) return *found;
    if (const auto named = by_name_.find(text); named != by_name_.end()) return named->second;
    source_.fail(std::nullopt, text, fmt::format("`{}` {} `{}`, which is not a task", id_of(task), relation, text));
  }

  WorkflowGraph& graph_;
  const WorkflowSource& source_;
  const std::optional<ComputeSpeed> speed_;
  const SortedJson document_;
  bool nextflow_ = false;
  std::map<std::string, std::uint64_t> sizes_;
  std::map<std::string, const SortedJson*> executed_, machines_;
  std::map<std::string, std::uint32_t> by_name_;
};

}  // namespace

void read_wfcommons(WorkflowGraph& graph, std::optional<ComputeSpeed> speed) {
  WfCommonsReader(graph, speed).read();
}

}  // namespace conclave
