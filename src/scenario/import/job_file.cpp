#include "scenario/import/job_file.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>

#include "scenario/import/workflow.hpp"
#include "scenario/named_file.hpp"
#include "scenario/shipped.hpp"

namespace conclave {

namespace {

constexpr std::string_view kOwner = "job_owner";
/// What an owner may say of the tasks of a file: the work of those of which the file does not, and what no file says.
constexpr std::string_view kBesideFile[] = {"file", "speed", "work", "uncertainty", "failure_cost"};

const Value* job_of(const Value& entry) {
  const Value* owner = entry.find(kOwner);
  const Value* job = owner && owner->is_map() ? owner->find("job") : nullptr;
  return job && job->is_map() && job->find("file") ? job : nullptr;
}

std::uint64_t bytes_between(const WorkflowTask& from, const WorkflowTask& to) {
  std::uint64_t bytes = 0;
  for (const auto& [file, size] : from.makes)
    if (std::find(to.takes.begin(), to.takes.end(), file) != to.takes.end()) bytes += size;
  return bytes;
}

/// The tasks as a scenario would write them; everything else that is said of each comes from `job`.
Value graph_of(const std::vector<WorkflowTask>& tasks, const Value& job, Location at) {
  std::map<std::string_view, std::size_t> numbers;
  Value graph = Value::list({}, at);
  for (const WorkflowTask& task : tasks) {
    Value written = Value::map(at);
    const auto say = [&](std::string key, std::string text) {
      written.set(std::move(key), Value::scalar(std::move(text), false, at));
    };
    written.set("name", Value::scalar(task.name, true, at));
    if (!task.skill.empty()) written.set("skill", Value::scalar(task.skill, true, at));
    for (const std::string_view key : {"work", "uncertainty", "failure_cost"})
      if (const Value* said = job.find(key)) written.set(std::string(key), *said);
    if (task.flops)
      say("work", text(ComputeSpeed{static_cast<std::uint64_t>(std::clamp(std::round(*task.flops), 1.0, 1e18))}));
    std::uint64_t made = 0;
    for (const auto& [file, size] : task.makes) made += size;
    say("bytes", text(ByteCount{made}));
    Value after = Value::list({}, at), takes = Value::list({}, at);
    for (const std::string& id : task.after) {
      const std::size_t number = numbers.at(id);
      after.items.push_back(Value::scalar(std::to_string(number), false, at));
      takes.items.push_back(Value::scalar(text(ByteCount{bytes_between(tasks[number], task)}), false, at));
    }
    written.set("after", std::move(after));
    written.set("takes", std::move(takes));
    numbers.emplace(task.id, graph.items.size());
    graph.items.push_back(std::move(written));
  }
  return graph;
}

std::optional<ComputeSpeed> speed_of(const Value& job, Diagnostics& diagnostics) {
  const Value* written = job.find("speed");
  return written ? ParamType<ComputeSpeed>::read(*written, diagnostics) : std::nullopt;
}

/// Whether the agents of an entry run that protocol.
bool runs(const Value& entry, std::string_view protocol) {
  const Value* stack = entry.find("stack");
  return stack && stack->is_list() && !stack->items.empty() && stack->items.back().text == protocol;
}

void put_job(Value& entry, Value job) {
  entry.find(kOwner)->set("job", std::move(job));
}

}  // namespace

Value with_tasks_of_file(const Value& entry, Draft& draft) {
  const Value* job = job_of(entry);
  if (!job) return entry;
  Value tasks = Value::map(job->at);
  for (const Value::Entry& key : job->entries) {
    if (std::find(std::begin(kBesideFile), std::end(kBesideFile), key.key) != std::end(kBesideFile)) continue;
    draft.diagnostics.error(key.at, fmt::format("`{}` beside `file`", key.key), "the tasks are those of the file");
  }
  const Value& file = *job->find("file");
  const std::optional<ComputeSpeed> speed = speed_of(*job, draft.diagnostics);
  const std::filesystem::path path =
      file.is_scalar() ? find_named_file(draft.files.folder(file.at), file.text, file.at, draft.diagnostics)
                       : std::filesystem::path();
  if (!file.is_scalar()) params_detail::wrong_type(file, "the name of a file", draft.diagnostics);
  if (!path.empty()) {
    try {
      tasks.set("graph", graph_of(read_workflow(text_of_file(path), speed), *job, file.at));
    } catch (const WorkflowError& error) {
      draft.diagnostics.error(file.at, fmt::format("{}: {}", file.text, error.what()));
    }
  }
  Value full = entry;
  put_job(full, std::move(tasks));
  return full;
}

Value with_electors(const Value& entry, const Value& document) {
  const auto count = [](const Value* electors) {
    std::uint32_t number = 3;  // as both have it if they say nothing
    if (electors) std::from_chars(electors->text.data(), electors->text.data() + electors->text.size(), number);
    return number;
  };
  const Value* owner = entry.find(kOwner);
  const Value* asked = owner && owner->is_map() ? owner->find("electors") : nullptr;
  if (!runs(entry, kOwner) || (owner && !owner->is_map())) return entry;
  const Value* named = owner ? owner->find("members") : nullptr;
  const std::string members = named ? named->text : "member";
  for (const Value& group : document.find("agents")->items) {
    const Value* name = group.is_map() ? group.find("group") : nullptr;
    if (!name || name->text != members || !runs(group, "hierarchy_member")) continue;
    const Value* options = group.find("hierarchy_member");
    const Value* electors = options && options->is_map() ? options->find("electors") : nullptr;
    if (asked ? count(electors) <= count(asked) : !electors) continue;
    Value full = entry;
    if (!owner) full.set(std::string(kOwner), Value::map(entry.at));
    full.find(kOwner)->set("electors", electors ? *electors : Value::scalar("3", false, entry.at));
    return full;
  }
  return entry;
}

void name_job_file(const Value& entry, const Draft& draft, Value& resolved) {
  const Value* job = job_of(entry);
  if (!job || !resolved.find(kOwner)) return;
  Value named = *job;
  std::error_code failed;
  Value& file = *named.find("file");
  const auto path = std::filesystem::canonical(or_shipped(draft.files.folder(file.at), file.text), failed);
  if (!failed) file.text = path.string();
  put_job(resolved, std::move(named));
}

}  // namespace conclave
