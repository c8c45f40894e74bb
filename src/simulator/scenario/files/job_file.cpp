#include "simulator/scenario/files/job_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <set>
#include <variant>

#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "core/text/text_forms.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "core/work/offered_jobs.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/workflows/workflow.hpp"
#include "simulator/import/xml.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

namespace {

/// The keys of `job` that may accompany `file`.
constexpr std::string_view kBesideFile[] = {"file", "speed", "work", "uncertainty", "failure_cost"};
/// Further keys that may accompany `file`, and that remain options of the job.
constexpr std::string_view kKeptBesideFile[] = {"priority",  "time_slice", "cores",   "memory",
                                                "variation", "fails",      "review",  "attempts",
                                                "creates",   "types",      "workers", "created_most"};

/// The name of the protocol that the agents of an entry run; empty if there is none.
std::string protocol_of(const Value& entry) {
  const Value* stack = entry.find("stack");
  return stack && stack->is_list() && !stack->items.empty() ? stack->items.back().text : "";
}

bool submits_jobs(const Value& entry) {
  return traits_of(ProtocolKind::kName, protocol_of(entry)).submits_jobs;
}

const Value* job_of(const Value& entry) {
  const Value* owner = submits_jobs(entry) ? entry.find(protocol_of(entry)) : nullptr;
  const Value* job = owner && owner->is_map() ? owner->find("job") : nullptr;
  return job && job->is_map() && job->find("file") ? job : nullptr;
}

/// The entry of the hierarchy that executes an owner's jobs, or null. `owner` may be null.
const Value* members_entry(const Value* owner, const Value& document) {
  const Value* named = owner ? owner->find("members") : nullptr;
  const std::string members = named ? named->text : "member";
  for (const Value& group : document.find("agents")->items) {
    const Value* name = group.is_map() ? group.find("group") : nullptr;
    if (!name || name->text != members) continue;
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, protocol_of(group));
    if (protocol && protocol->family == "hierarchy" && !protocol->traits.submits_jobs) return &group;
  }
  return nullptr;
}

/// An option that the scenario gives to the members, or null.
const Value* member_option(const Value* members, std::string_view key) {
  const Value* options = members ? members->find(protocol_of(*members)) : nullptr;
  return options && options->is_map() ? options->find(key) : nullptr;
}

/// Replaces each skill that a role knows by another name. Warns if no task has the skill of any role.
void match_roles(Workflow& workflow, const Value* roles) {
  constexpr std::size_t kListedMax = 8, kListedBytesMax = 60;
  if (!roles) return;

  std::set<std::string> offered, unmatched;
  std::map<std::string, std::string> spellings;  // The file's accents are composed, and the scenario's may not be.
  for (const Value& role : roles->items) {
    const Value* skill = role.is_map() ? role.find("skill") : nullptr;
    if (!skill) continue;
    offered.insert(skill->text);
    spellings.emplace(normalised(skill->text, TextForm::composed), skill->text);
  }

  bool matched = false;
  for (WorkflowTask& task : workflow.tasks) {
    for (const std::string& alias : task.skill_aliases)
      if (!spellings.contains(task.skill) && spellings.contains(alias)) task.skill = alias;
    if (const auto spelling = spellings.find(task.skill); spelling != spellings.end()) task.skill = spelling->second;
    matched = matched || offered.contains(task.skill);
    if (!task.skill.empty() && unmatched.size() < kListedMax) unmatched.insert(cut_off(task.skill, kListedBytesMax));
  }

  if (matched || offered.empty() || unmatched.empty()) return;
  workflow.report.warnings.push_back(fmt::format(
      "no task has the skill of a role (`{}`), so any worker executes any task; the tasks' skills include `{}`",
      join_text(offered, "`, `"), join_text(unmatched, "`, `")));
}

/// The needs of a file's tasks that the scenario uses.
struct UsedNeeds {
  bool cores = false, memory = false;
  std::optional<double> lowest_priority;  ///< absent if the priorities are not used
};

bool has_memory_limit(const Value* members) {
  const Value* profiles = member_option(members, "profiles");
  const auto has_memory = [](const Value& profile) { return profile.is_map() && profile.find("memory"); };
  return member_option(members, "memory") || (profiles && std::ranges::any_of(profiles->items, has_memory));
}

/// The largest attribute `core` in a SimGrid file. A host without one has one core.
std::uint32_t most_cores_in(const XmlDocument& document) {
  std::uint32_t most = 1;
  for (const pugi::xml_node element : document.elements()) most = std::max(most, element.attribute("core").as_uint());
  return most;
}

template <class Generated>
std::optional<std::uint32_t> most_cores(const Generated& platform) {
  return platform.cores;
}

/// Returns nothing for a file that is missing or malformed, which the loader or the engine reports.
std::optional<std::uint32_t> most_cores(const PlatformFile& file) {
  if (file.graph) return file.graph->section.cores;

  try {
    const std::string bytes = text_of_file(file.path, InputKind::external);
    return parse_once(ParseKey("most cores", bytes),
                      [&] { return most_cores_in(XmlDocument(decode_xml(bytes, TextForm::verbatim))); });
  } catch (const TableError&) {
    return std::nullopt;
  }
}

/// True if the machine that the members declare, or else some host of the platform, has so many cores. Only the engine
/// places the members, so the job's owner refuses a task for which their own hosts are too small.
bool has_cores(std::uint32_t wanted, const Value* members, const Platform& platform) {
  if (const Value* machine = member_option(members, "machine"))
    return option_in<std::uint32_t>(machine, "cores").value_or(1) >= wanted;
  return std::visit([](const auto& kind) { return most_cores(kind); }, platform).value_or(wanted) >= wanted;
}

/// An option of the job replaces the file's values. Cores and memory count only if the members have them.
/// Otherwise the tasks could never run, or their messages would change without an effect.
UsedNeeds choose_needs(Workflow& workflow, const Value& job, const Value* members, const Platform& platform) {
  const std::vector<WorkflowTask>& tasks = workflow.tasks;
  const auto is_used = [&](const std::string& need, bool in_file, bool supported, std::string_view lack) {
    const bool used = supported && !job.find(need);
    if (in_file && !used)
      workflow.report.notes.push_back(fmt::format("the tasks' `{}` in the file are not used, because {}", need,
                                                  job.find(need) ? "the job sets that option" : lack));

    for (const FileReport::Column& read : workflow.report.columns)
      if (!used && read.read_as == need) workflow.report.unused.push_back(read.title);
    if (!used)
      std::erase_if(workflow.report.columns, [&](const FileReport::Column& read) { return read.read_as == need; });
    return in_file && used;
  };

  const Value* options = members ? members->find(protocol_of(*members)) : nullptr;
  const auto [lowest, highest] = std::ranges::minmax_element(tasks, {}, &WorkflowTask::priority);
  const auto widest = std::ranges::max_element(tasks, {}, &WorkflowTask::cores)->cores;
  // A run's folder states the default of `all_cores`, so a stated `true` must mean the same.
  const bool all_cores = option_in<bool>(options, "all_cores").value_or(true);
  const std::string lack =
      all_cores ? fmt::format("the hosts have fewer than {} cores", widest) : "the members have `all_cores: false`";
  UsedNeeds used;
  used.cores = is_used("cores", widest > 1, all_cores && (widest <= 1 || has_cores(widest, members, platform)),
                       lack + "; each task takes its run time on one core");
  used.memory =
      is_used("memory", std::ranges::any_of(tasks, [](const WorkflowTask& task) { return task.memory_bytes > 0; }),
              has_memory_limit(members), "no member has a `memory`");
  if (is_used("priority", lowest->priority != highest->priority, true, "")) used.lowest_priority = lowest->priority;
  return used;
}

void warn_of_missing_run_times(Workflow& workflow, const Value& job) {
  const auto lacks_time = [](const WorkflowTask& task) { return !task.flops; };
  const auto first = std::ranges::find_if(workflow.tasks, lacks_time);
  if (first == workflow.tasks.end() || job.find("work")) return;
  workflow.report.warnings.push_back(
      fmt::format("{} of {}, such as `{}`, have no run time and take the default `work`; set `work` beside `file`",
                  std::ranges::count_if(workflow.tasks, lacks_time), counted(workflow.tasks.size(), "task"),
                  cut_off(first->name, 60)));
}

/// Converts a task's operations to the type of the option `work`. Throws TableError if they are too many.
ComputeSpeed work_of(const std::string& task, double flops) {
  if (flops > kRecordedFlopsMax)
    throw TableError(
        fmt::format("the task `{}` has {:.3g} operations, and the limit is {:.0e}; check its run time, or set a lower "
                    "`speed` beside "
                    "`file` and for the hosts",
                    cut_off(task, 60), flops, kRecordedFlopsMax));
  return {static_cast<std::uint64_t>(std::max(std::round(flops), 1.0))};
}

/// The tasks in the form of the option `graph`. Properties that no file gives come from `job`.
Value graph_of(const std::vector<WorkflowTask>& tasks, const Value& job, const UsedNeeds& needs, Location at) {
  Value graph = Value::list({}, at);
  graph.items.reserve(tasks.size());
  for (const WorkflowTask& task : tasks) {
    Value written = Value::map(at);
    const auto set = [&](std::string key, std::string text) {
      written.set(std::move(key), Value::scalar(std::move(text), false, at));
    };
    written.set("name", Value::scalar(task.name, true, at));
    if (!task.skill.empty()) written.set("skill", Value::scalar(task.skill, true, at));
    for (const std::string_view key : {"work", "uncertainty", "failure_cost"})
      if (const Value* given = job.find(key)) written.set(std::string(key), *given);

    const std::uint32_t cores = needs.cores ? task.cores : 1;  // they share the work, so the run time stays
    if (task.flops) set("work", text(work_of(task.name, *task.flops * cores)));
    if (cores > 1) set("cores", std::to_string(cores));
    if (needs.memory && task.memory_bytes > 0) set("memory", text(ByteCount{task.memory_bytes}));
    if (needs.lowest_priority)
      set("priority",
          std::to_string(std::llround(std::min(task.priority - std::min(*needs.lowest_priority, 0.0), 4e9))));
    set("bytes", text(ByteCount{task.output_bytes}));

    Value after = Value::list({}, at), takes = Value::list({}, at);
    for (const WorkflowDependency& dependency : task.after) {
      after.items.push_back(Value::scalar(std::to_string(dependency.task), false, at));
      takes.items.push_back(Value::scalar(text(ByteCount{dependency.bytes}), false, at));
    }
    written.set("after", std::move(after));
    written.set("takes", std::move(takes));
    written.entries.shrink_to_fit();
    graph.items.push_back(std::move(written));
  }
  return graph;
}

std::optional<ComputeSpeed> speed_of(const Value& job, Diagnostics& diagnostics) {
  const Value* written = job.find("speed");
  return written ? ParamType<ComputeSpeed>::read(*written, diagnostics) : std::nullopt;
}

}  // namespace

Value with_tasks_of_file(const Value& entry, Draft& draft) {
  const Value* job = job_of(entry);
  if (!job) return entry;

  Value tasks = Value::map(job->at);
  for (const Value::Entry& key : job->entries) {
    if (std::find(std::begin(kBesideFile), std::end(kBesideFile), key.key) != std::end(kBesideFile)) continue;
    if (std::ranges::find(kKeptBesideFile, key.key) != std::end(kKeptBesideFile)) {
      tasks.set(key.key, key.value);
      continue;
    }
    draft.diagnostics.error(key.at, fmt::format("`{}` beside `file`", key.key), "the file defines the tasks");
  }

  const Value& file = *job->find("file");
  const std::optional<ComputeSpeed> speed = speed_of(*job, draft.diagnostics);
  const std::filesystem::path path = file.is_scalar() ? draft.data.find(file.text, file.at) : std::filesystem::path();
  if (!file.is_scalar()) params_detail::wrong_type(file, "the name of a file", draft.diagnostics);
  if (!path.empty()) {
    draft.data.guard(file.text, file.at, [&] {
      Workflow workflow = read_workflow(text_of_file(path), speed);
      const Value* members = members_entry(entry.find(protocol_of(entry)), draft.document);
      match_roles(workflow, member_option(members, "roles"));
      warn_of_missing_run_times(workflow, *job);
      const UsedNeeds needs = choose_needs(workflow, *job, members, draft.scenario.platform);
      tasks.set("file", file);  // It tells the owner that the tasks are a workflow's.
      tasks.set("graph", graph_of(workflow.tasks, *job, needs, file.at));
      workflow.report.taken = workflow.tasks.size();
      draft.data.add_report(file.text, workflow.report);
    });
  }

  Value full = entry;
  full.find(protocol_of(full))->set("job", std::move(tasks));
  return full;
}

Value with_electors(Value entry, const Value& document) {
  const auto count = [](const Value* electors) {
    std::uint32_t number = 3;  // the default of both protocols
    if (electors) std::from_chars(electors->text.data(), electors->text.data() + electors->text.size(), number);
    return number;
  };

  const Value* owner = entry.find(protocol_of(entry));
  const Value* asked = owner && owner->is_map() ? owner->find("electors") : nullptr;
  if (!submits_jobs(entry) || (owner && !owner->is_map())) return entry;
  const Value* members = members_entry(owner, document);
  const Value* electors = member_option(members, "electors");
  if (!members || (asked ? count(electors) <= count(asked) : !electors)) return entry;

  if (!owner) entry.set(protocol_of(entry), Value::map(entry.at));
  entry.find(protocol_of(entry))->set("electors", electors ? *electors : Value::scalar("3", false, entry.at));
  return entry;
}

Value with_job_file(const Value& options, const Value& entry, const Draft& draft) {
  const Value* job = job_of(entry);
  if (!job) return options;

  Value named = *job;
  std::error_code failed;
  Value& file = *named.find("file");
  const auto path = std::filesystem::canonical(or_shipped(draft.files.folder(file.at), file.text), failed);
  if (!failed) file.text = path.string();

  // The file's tasks are not copied, because they can take many megabytes.
  Value shortened = Value::map(options.at);
  for (const Value::Entry& option : options.entries)
    shortened.entries.push_back({option.key, option.at, option.key == "job" ? Value() : option.value});
  shortened.set("job", std::move(named));
  return shortened;
}

}  // namespace conclave
