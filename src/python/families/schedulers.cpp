// Task schedulers in Python. After an exception, which fails the run, a scheduler gives the default answers.

#include "python/cpython/native.hpp"
#include "python/hosting/instance.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave::python {

namespace {

/// The argument of the call of plan() that is running.
const SchedulingProblem* planned_problem = nullptr;

const SchedulingProblem& current_problem() {
  return planned_problem ? *planned_problem : throw WrongType("a Problem can only be used during plan()");
}

/// Calls a member function of the problem with the first two arguments, the indices of a task and a worker.
template <class Result>
Result of_task_and_worker(Result (SchedulingProblem::*function)(std::size_t, std::size_t) const, Arguments given) {
  const SchedulingProblem& problem = current_problem();
  return (problem.*function)(unsigned_from_python(given[0], problem.tasks.size() - 1),
                             unsigned_from_python(given[1], problem.workers.size() - 1));
}

/// The priority, the cores and the memory of the task with this index.
std::vector<std::uint64_t> needs_of_task(Arguments given) {
  const std::vector<SchedulingTask>& tasks = current_problem().tasks;
  const SchedulingTask& task = tasks[unsigned_from_python(given[0], tasks.size() - 1)];
  return {task.priority, task.cores, task.memory};
}

std::optional<std::uint64_t> memory_of_worker(Arguments given) {
  const std::vector<SchedulingWorker>& workers = current_problem().workers;
  return workers[unsigned_from_python(given[0], workers.size() - 1)].memory;
}

Duration backlog_of_worker(Arguments given) {
  const std::vector<SchedulingWorker>& workers = current_problem().workers;
  return workers[unsigned_from_python(given[0], workers.size() - 1)].backlog;
}

/// The classes are those of `conclave.hierarchy`.
Object problem_to_python(const Object& entry, const SchedulingProblem& problem) {
  const Object new_task = entry["task"], new_worker = entry["worker"];
  std::vector<Object> tasks, workers;
  tasks.reserve(problem.tasks.size());
  workers.reserve(problem.workers.size());
  for (const SchedulingTask& task : problem.tasks)
    tasks.push_back(
        new_task(tasks.size(), task.name, task.flops, task.uncertainty / 1000.0, task.bytes, task.after, task.takes));
  for (const SchedulingWorker& worker : problem.workers)
    workers.push_back(new_worker(workers.size(), worker.agent, worker.speed, worker.cores, worker.machine));

  return entry["problem"](problem.job, tasks, workers, problem.latency, problem.bandwidth.bits_per_second);
}

class HostedScheduler final : public Scheduler {
 public:
  HostedScheduler(const ConfigurationPtr& configuration, const Deployment& deployment)
      : instance_(configuration, deployment.self, deployment.group.agents),
        roster_(deployment.roster),
        self_(deployment.self),
        random_(Stream(deployment.seed, "python scheduler")
                    .child(deployment.roster.random_key(self_))
                    .child(deployment.instance)),
        chooses_(instance_.entry().described["chooses"].as<bool>()) {}

  JobSchedule plan(const SchedulingProblem& problem) override {
    JobSchedule schedule;
    planned_problem = &problem;
    const bool returned = call(problem.now, [&](const Object& self) {
      const Object& entry = instance_.entry().described;
      const auto parts = entry["plan"](self, problem_to_python(entry, problem)).as<std::vector<Object>>();
      schedule = {parts.at(0).as<std::vector<std::uint64_t>>(), parts.at(1).as<std::vector<AgentId>>()};
      for (const std::uint64_t start : parts.at(2).as<std::vector<std::uint64_t>>())
        schedule.starts.emplace_back(static_cast<std::int64_t>(start));
    });
    planned_problem = nullptr;
    return returned ? schedule : JobSchedule();
  }

  bool chooses() const override { return chooses_; }

  std::size_t choose(const ReadyTask& task, const std::vector<WorkerCandidate>& candidates) override {
    std::size_t chosen = 0;
    call(task.now, [&](const Object& self) {
      const Object& entry = instance_.entry().described;
      const Object new_candidate = entry["candidate"];
      std::vector<Object> all;
      all.reserve(candidates.size());
      for (const WorkerCandidate& each : candidates)
        all.push_back(new_candidate(each.agent, each.tasks, each.start, each.finish));

      const Object ready =
          entry["ready_task"](task.job, task.task, task.flops, static_cast<double>(task.priority) / 1e9);
      chosen = entry["choose"](self, ready, all).as<std::size_t>();
    });
    return chosen;
  }

 private:
  template <class Work>
  bool call(Time now, const Work& work) {
    Context context{.random = &random_, .roster = &roster_, .self = self_, .now = now};
    return instance_.run(context, work);
  }

  Instance instance_;
  const Roster& roster_;
  const AgentId self_;
  Random random_;
  const bool chooses_;
};

const bool registered =
    add_binding<SchedulerKind, HostedScheduler>() &&
    add_native<2>("task_qualified",
                  [](Arguments given) { return of_task_and_worker(&SchedulingProblem::qualified, given); }) &&
    add_native<2>("task_duration",
                  [](Arguments given) { return of_task_and_worker(&SchedulingProblem::duration, given); }) &&
    add_native<0>("job_deadline", [](Arguments) { return current_problem().deadline; }) &&
    add_native<1>("task_needs", [](Arguments given) { return needs_of_task(given); }) &&
    add_native<1>("worker_memory", [](Arguments given) { return memory_of_worker(given); }) &&
    add_native<1>("worker_backlog", [](Arguments given) { return backlog_of_worker(given); }) &&
    add_native<1>("task_communication",
                  [](Arguments given) { return current_problem().communication(as<std::uint64_t>(given[0])); });

}  // namespace

}  // namespace conclave::python
