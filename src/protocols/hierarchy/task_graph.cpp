#include "protocols/hierarchy/task_graph.hpp"

#include <algorithm>
#include <numeric>
#include <type_traits>

#include "protocols/hierarchy/bulk.hpp"
#include "protocols/hierarchy/profile.hpp"
#include "protocols/hierarchy/task_names.hpp"

namespace conclave {

namespace {

constexpr ByteCount kResultMost{kResultBytesMax};

/// The speed at which a table of times is converted to the work that roles and bounds are planned with.
constexpr double kNominalFlopsPerSecond = 1e9;

template <class Options>
struct JobParams : Params<Options> {
  /// Like add(), for an option that is read or described in another way than its type.
  template <class T>
  Params<Options>& add_as(std::string_view name, T Options::*member, const ParamKind& kind, std::string_view meaning) {
    static const Options plain{};
    this->put(name, meaning, kind, &plain, &(plain.*member));
    return *this;
  }
};

template <class Options>
Params<Options>& add_task_rules(Params<Options>& table) {
  return table
      .add("calls", &TaskRules::calls, "calls to its worker's language model, instead of `work`")
      .add("priority", &TaskRules::priority, "tasks with a higher one go first, at managers and workers; 0 by default")
      .add("time_slice", &TaskRules::time_slice,
           "interval at which a task with a higher priority can preempt it; by default it runs to its end",
           {.least = kTimeSliceMin})
      .add("cores", &TaskRules::cores, "cores of one worker that share its work evenly; 1 by default",
           {.least = 1, .most = kCoresMax})
      .add("memory", &TaskRules::memory, "memory of its worker that it holds while it runs")
      .add("variation", &TaskRules::variation, "random ratio of each attempt's actual work to the estimate")
      .add("fails", &TaskRules::fails, "probability that an attempt fails at its end, and returns to its worker")
      .add("review", &TaskRules::review, "a task that follows each attempt, and accepts it or returns it to its worker")
      .add("attempts", &TaskRules::attempts, "attempts after which a returned task fails; 3 by default", {.least = 1})
      .add("creates", &TaskRules::creates, "tasks that it creates when it succeeds; its successors wait for them");
}

template <class Options>
void add_task_options(JobParams<Options>& table) {
  table
      .add("work", &TaskSection::work, "estimated floating-point operations",
           {.least = ComputeSpeed{1}, .most = ComputeSpeed{kTaskFlopsMax}})
      .only_if("times is not given and calls is not given")
      .add("kind", &TaskSection::kind, "index of the required skill in `roles`, from 0")
      .add("bytes", &TaskSection::bytes, "size of its result", {.most = kResultMost});
  if constexpr (std::is_same_v<Options, TaskSection>)
    table.add(
        "failure_cost", &TaskSection::failure_cost,
        "cost of leaving the task undone; it is only summed into the job's `complexity`, and no decision reads it");
  table.add("uncertainty", &TaskSection::uncertainty, "the actual work differs from the estimate by up to this share");
  if constexpr (std::is_same_v<Options, TaskSection>) {
    table
        .add_as("after", &TaskSection::after, predecessor_list_kind(),
                "the tasks whose results it needs, by `name` or by position from 0; all must be listed before it")
        .add("takes", &TaskSection::takes,
             "size of the data that it needs from each task in `after`; by default the whole results")
        .add("name", &TaskSection::name, "name in `after`, in the trace and in the outcome");
  } else {
    table.require("name", &TaskSection::name, "name in `creates`, in the trace and in the outcome");
  }
  table
      .add("skill", &TaskSection::skill,
           "name of the required skill in `roles`, instead of `kind`; if no role has it, any worker may do the task, "
           "and the run warns")
      .add("actual_work", &TaskSection::actual_work,
           "floating-point operations that each attempt really takes, instead of `uncertainty` and `variation`",
           {.least = ComputeSpeed{1}, .most = ComputeSpeed{kTaskFlopsMax}})
      .add("times", &TaskSection::times, "its duration on each of the job's `workers`; no other member runs it");
  add_task_rules(table);
}

template <class Options>
struct TaskParams : JobParams<Options> {
  TaskParams() { add_task_options<Options>(*this); }
};

void add_job_options(JobParams<JobSection>& table) {
  table
      .add("file", &JobSection::file,
           "workflow file with the tasks: WfCommons (JSON), DAX (XML) or DOT, relative to the scenario. `speed`, "
           "`uncertainty` and `failure_cost` still apply, and `work` for tasks without a run time")
      .add("speed", &JobSection::speed,
           "speed of the machine that measured the run times in `file`; by default 4.2Gf for DAX, as in SimGrid, "
           "and for WfCommons the recorded speed, or else 1Gf")
      .only_if("file is given")
      .add("tasks", &JobSection::tasks, "number of tasks in a job", {.least = 1, .most = kTasksMax})
      .only_if("graph is not given")
      .add("layers", &JobSection::layers, "number of layers; the tasks of a layer need results of the previous layer",
           {.least = 1})
      .only_if("graph is not given")
      .add("fan_in", &JobSection::fan_in, "number of results that a task needs, if the previous layer has that many")
      .only_if("layers exceeds 1 and graph is not given")
      .add("kinds", &JobSection::kinds, "number of different skills, which tasks require in turn",
           {.least = 1, .most = 31})
      .only_if("graph is not given")
      .add("work", &JobSection::work, "floating-point operations of a task",
           {.least = ComputeSpeed{1}, .most = ComputeSpeed{kTaskFlopsMax}})
      .only_if("graph is not given and calls is not given")
      .add("spread", &JobSection::spread, "tasks differ by up to this share of their work")
      .only_if("graph is not given")
      .add("uncertainty", &JobSection::uncertainty, "the actual work differs from the estimate by up to this share")
      .only_if("graph is not given")
      .add("bytes", &JobSection::bytes, "size of a result", {.most = kResultMost})
      .only_if("graph is not given")
      .add("failure_cost", &JobSection::failure_cost,
           "cost of leaving a task undone; it is only summed into the job's `complexity`, and no decision reads it")
      .only_if("graph is not given");
  table
      .add_as("graph", &JobSection::graph, task_list_kind(),
              "explicit list of tasks; the options from `tasks` to `failure_cost` are then ignored")
      .add("types", &JobSection::types, "named tasks that `creates` can refer to")
      .add("workers", &JobSection::workers, "names of the members that the columns of `times` stand for")
      .add("budget", &JobSection::budget,
           "limit on the cost of all model calls of one job; a task fails if its next call would exceed it")
      .add("created_most", &JobSection::created_most,
           "limit on the created tasks, reviews and further attempts of a job; a task that would exceed it fails. "
           "By default 10,000, and 10 more for each written task",
           {.most = kCreatedMax});
  add_task_rules(table);
}

}  // namespace

const ParamTable& TaskSection::params() {
  static const TaskParams<TaskSection> table;
  return table;
}

const ParamTable& TaskTypeSection::params() {
  static const TaskParams<TaskTypeSection> table;
  return table;
}

const ParamTable& JobSection::params() {
  static const auto table = [] {
    JobParams<JobSection> options;
    add_job_options(options);
    return options;
  }();
  return table;
}

std::uint64_t varied_work(std::uint64_t flops, std::uint64_t thousandths, std::uint64_t word) {
  const std::uint64_t range = flops / 1000 * thousandths + flops % 1000 * thousandths / 1000;
  if (range == 0) return flops;
  return std::max<std::uint64_t>(1, flops - range + word % (2 * range + 1));
}

namespace {

std::uint32_t thousandths_of(Probability share) {
  return static_cast<std::uint32_t>(share.value() * 1000 + 0.5);
}

/// `flops` more or less by up to a share of it, and at least 1.
std::uint64_t varied(std::uint64_t flops, Probability share, std::uint64_t word) {
  return varied_work(flops, thousandths_of(share), word);
}

/// Returns the work for which a task with `times` counts in the design of roles: its mean time at 1 Gf.
std::uint64_t nominal_work(const std::vector<Duration>& times) {
  double total = 0;
  for (const Duration time : times) total += seconds(time);
  const double flops = total / static_cast<double>(times.size()) * kNominalFlopsPerSecond + 0.5;
  return static_cast<std::uint64_t>(std::clamp(flops, 1.0, static_cast<double>(kTaskFlopsMax)));
}

std::vector<JobTask> written_job(const JobSection& section, const Stream& draws) {
  std::vector<JobTask> tasks;
  for (const TaskSection& each : section.graph) {
    JobTask task = task_of(each);
    task.actual_flops = varied(task.flops, each.uncertainty, draws.at(tasks.size()));
    tasks.push_back(std::move(task));
  }
  return tasks;
}

/// `fan_in` neighbours of the layer before, from a place that is drawn.
std::vector<std::uint32_t> predecessors(std::uint32_t first, std::uint32_t count, std::uint32_t fan_in,
                                        std::uint64_t word) {
  std::vector<std::uint32_t> after;
  for (std::uint32_t i = 0; i < std::min(fan_in, count); i++)
    after.push_back(first + static_cast<std::uint32_t>((word + i) % count));
  std::sort(after.begin(), after.end());
  return after;
}

}  // namespace

const TaskDetails& details_of(const JobTask& task) {
  static const TaskDetails defaults;
  return task.details ? *task.details : defaults;
}

JobTask task_of(const TaskSection& section) {
  const std::uint64_t flops =
      section.times && !section.times->empty() ? nominal_work(*section.times) : section.work.flops;
  JobTask task{.flops = flops,
               .actual_flops = flops,
               .kind = section.kind,
               .bytes = section.bytes.bytes,
               .failure_cost = section.failure_cost,
               .uncertainty = thousandths_of(section.uncertainty),
               .after = section.after,
               .takes = {},
               .name = section.name,
               .skill = section.skill};
  for (const ByteCount taken : section.takes) task.takes.push_back(taken.bytes);
  return task;
}

std::vector<JobTask> make_job(const JobSection& section, const Stream& draws) {
  if (!section.graph.empty()) return written_job(section, draws);
  const std::uint32_t layers = std::min(section.layers, section.tasks);
  std::vector<JobTask> tasks;
  std::uint32_t first_before = 0, before = 0;  // of the layer before
  for (std::uint32_t layer = 0; layer < layers; layer++) {
    const auto first = static_cast<std::uint32_t>(tasks.size());
    const std::uint32_t count = section.tasks / layers + (layer < section.tasks % layers);
    for (std::uint32_t i = 0; i < count; i++) {
      const Stream own = draws.child(tasks.size());
      const std::uint64_t flops = varied(section.work.flops, section.spread, own.at(0));
      tasks.push_back({.flops = flops,
                       .actual_flops = varied(flops, section.uncertainty, own.at(1)),
                       .kind = static_cast<std::uint32_t>(tasks.size() % section.kinds),
                       .bytes = section.bytes.bytes,
                       .failure_cost = section.failure_cost,
                       .uncertainty = thousandths_of(section.uncertainty),
                       .after = predecessors(first_before, before, section.fan_in, own.at(2)),
                       .takes = {},
                       .name = {},
                       .skill = {}});
    }
    first_before = first, before = count;
  }
  return tasks;
}

std::uint64_t bytes_taken(const std::vector<JobTask>& tasks, std::size_t task, std::size_t i) {
  return tasks[task].takes.empty() ? tasks[tasks[task].after[i]].bytes : tasks[task].takes[i];
}

std::uint64_t bytes_taken(const JobTask& task) {
  return std::accumulate(task.takes.begin(), task.takes.end(), std::uint64_t{0});
}

bool well_formed(const std::vector<JobTask>& tasks) {
  if (tasks.empty() || tasks.size() > kTasksMax) return false;
  for (std::size_t i = 0; i < tasks.size(); i++) {
    if (tasks[i].flops > kTaskFlopsMax || tasks[i].actual_flops > kTaskFlopsMax) return false;
    const auto is_bounded = [](const WorkerTime& each) { return each.time >= Duration() && each.time <= kTaskTimeMax; };
    if (tasks[i].bytes > kResultBytesMax || !std::ranges::all_of(details_of(tasks[i]).times, is_bounded)) return false;
    if (const std::uint32_t cores = details_of(tasks[i]).cores; cores == 0 || cores > kCoresMax) return false;
    if (!tasks[i].takes.empty() && tasks[i].takes.size() != tasks[i].after.size()) return false;
    const auto earlier = [i](std::uint32_t before) { return before < i; };
    if (!std::all_of(tasks[i].after.begin(), tasks[i].after.end(), earlier)) return false;
  }
  return true;
}

TaskAnalysed analyse(std::uint64_t job, const std::vector<JobTask>& tasks) {
  TaskAnalysed found;
  found.job = job;
  found.tasks = tasks.size();
  std::vector<std::uint64_t> finish(tasks.size()), depth(tasks.size()), at_depth(tasks.size());
  __extension__ using Wide = unsigned __int128;
  const auto saturated = [](Wide flops) { return static_cast<std::uint64_t>(std::min<Wide>(flops, UINT64_MAX)); };
  Wide work = 0, unsure = 0;  // the second in thousandths of flops, each share rounded down
  for (std::size_t i = 0; i < tasks.size(); i++) {
    const JobTask& task = tasks[i];
    for (std::size_t k = 0; k < task.after.size(); k++) {
      const std::uint32_t before = task.after[k];
      finish[i] = std::max(finish[i], finish[before]);
      depth[i] = std::max(depth[i], depth[before] + 1);
      found.cut_bytes += bytes_taken(tasks, i, k);
    }
    finish[i] = saturated(Wide{finish[i]} + task.flops);
    found.edges += task.after.size();
    work += task.flops;
    found.span_flops = std::max(found.span_flops, finish[i]);
    found.width = std::max(found.width, ++at_depth[depth[i]]);
    found.failure_cost += task.failure_cost;
    unsure += task.flops / 1000 * task.uncertainty;
  }
  found.work_flops = saturated(work);
  found.uncertainty = work < 1000 ? 0 : saturated(unsure / (work / 1000));
  return found;
}

}  // namespace conclave
