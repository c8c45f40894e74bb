#include "protocols/hierarchy/heft.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <span>

#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

class Heft {
 public:
  Heft(const SchedulingProblem& problem, bool insertion)
      : problem_(problem),
        insertion_(insertion),
        placed_(problem.tasks.size()),
        by_end_(problem.workers.size()),
        memory_(problem.workers.size()) {
    std::size_t usable = 0;  // the most cores that all tasks together can use
    for (const SchedulingTask& task : problem.tasks) usable += task.cores;

    for (std::size_t worker = 0; worker < problem.workers.size(); worker++) {
      Core core{worker, {}};
      if (const Duration backlog = problem.workers[worker].backlog; backlog > Duration())
        core.busy.emplace(Duration(), backlog);
      cores_.insert(cores_.end(), std::min<std::size_t>(problem.workers[worker].cores, usable), core);
    }
  }

  JobSchedule run() {
    const std::vector<Duration> rank = upward_ranks(problem_);
    std::vector<std::uint32_t> order(rank.size());
    std::iota(order.begin(), order.end(), 0);
    // Predecessors have a higher rank, or a lower number where work takes no time.
    std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return rank[a] > rank[b]; });
    for (const std::uint32_t task : order) place(task);

    JobSchedule schedule;
    for (const Place& each : placed_) {
      schedule.workers.push_back(problem_.workers[each.worker].agent);
      schedule.starts.push_back(each.start);
    }
    return schedule;
  }

 private:
  struct Core {
    std::size_t worker;
    std::set<std::pair<Duration, Duration>> busy;  ///< the start and the end of each booking
  };
  struct Place {
    std::size_t worker = 0;
    Duration start{};
    Duration done{};
  };

  void place(std::uint32_t task) {
    const auto able = [&](const Core& core) { return problem_.qualified(task, core.worker); };
    const bool anybody = std::none_of(cores_.begin(), cores_.end(), able);
    Core* best = &cores_.front();
    Duration begins{}, done = Duration::max();
    if (!anybody && (problem_.tasks[task].cores > 1 || problem_.tasks[task].memory > 0)) return place_wide(task);

    for (Core& core : cores_) {
      if (!anybody && !able(core)) continue;
      const Duration takes = problem_.duration(task, core.worker);
      const Duration start = std::min(kPlanningHorizon, gap(core, ready(task, core.worker), takes));
      if (start + takes >= done) continue;
      best = &core;
      begins = start;
      done = start + takes;
    }

    best->busy.emplace(begins, done);
    by_end_[best->worker].clear();
    placed_[task] = {best->worker, begins, done};
  }

  static Duration end_of(const Core* core) { return core->busy.empty() ? Duration() : core->busy.rbegin()->second; }

  /// Returns the worker's cores, sorted by the end of their last tasks.
  const std::vector<Core*>& cores_by_end(std::size_t worker) {
    std::vector<Core*>& own = by_end_[worker];
    if (!own.empty()) return own;

    auto core = std::ranges::lower_bound(cores_, worker, {}, &Core::worker);
    for (; core != cores_.end() && core->worker == worker; ++core) own.push_back(&*core);
    if (!std::ranges::is_sorted(own, {}, end_of)) std::ranges::stable_sort(own, {}, end_of);
    return own;
  }

  /// A task with several cores or with memory reserves its cores after their last bookings.
  void place_wide(std::uint32_t task) {
    const SchedulingTask& needs = problem_.tasks[task];

    std::span<Core* const> best;
    Duration begins{}, done = Duration::max();
    for (std::size_t worker = 0; worker < problem_.workers.size(); worker++) {
      if (!problem_.qualified(task, worker)) continue;
      const std::vector<Core*>& all = cores_by_end(worker);
      const std::span<Core* const> own(all.data(), std::min<std::size_t>(all.size(), needs.cores));
      const Time cores_free(std::max(ready(task, worker), end_of(own.back())));
      const Time all_free = memory_[worker].first_fit(needs.memory, memory_limit(worker), cores_free);
      const Duration start = std::min(kPlanningHorizon, all_free - Time());
      const Duration takes = problem_.duration(task, worker);
      if (!best.empty() && start + takes >= done) continue;
      best = own;
      begins = start;
      done = start + takes;
    }

    for (Core* core : best) core->busy.emplace(begins, done);
    const std::size_t worker = best.front()->worker;
    if (needs.memory > 0) memory_[worker].book(Time(done), needs.memory, memory_limit(worker), Time(begins));
    placed_[task] = {worker, begins, done};
    by_end_[worker].clear();
  }

  std::uint64_t memory_limit(std::size_t worker) const { return problem_.workers[worker].memory.value_or(UINT64_MAX); }

  /// Returns the time at which all inputs of the task can be at the worker.
  Duration ready(std::uint32_t task, std::size_t worker) const {
    const SchedulingTask& own = problem_.tasks[task];
    const std::uint32_t machine = problem_.direct_data ? problem_.workers[worker].machine : 0;
    Duration at{};
    for (std::size_t k = 0; k < own.after.size(); k++) {
      const Place& before = placed_[own.after[k]];
      const bool local =
          before.worker == worker || (machine != 0 && problem_.workers[before.worker].machine == machine);
      at = std::max(at, before.done + problem_.communication(local ? 0 : own.takes[k]));
    }
    return at;
  }

  /// Returns the first time from `ready` on at which the core is idle for the time `takes`.
  Duration gap(const Core& core, Duration ready, Duration takes) const {
    for (const auto& [from, until] : core.busy) {
      if (insertion_ && ready + takes <= from) return ready;
      ready = std::max(ready, until);
    }
    return ready;
  }

  const SchedulingProblem& problem_;
  const bool insertion_;
  std::vector<Core> cores_;
  std::vector<Place> placed_;  ///< indexed by task
  /// The result of cores_by_end() for each worker, which is empty after a change.
  std::vector<std::vector<Core*>> by_end_;
  std::vector<MemoryBookings> memory_;  ///< indexed by worker
};

void add_details(SchedulingTask& task, const TaskDetails& details, const std::vector<SchedulingWorker>& workers) {
  task.priority = details.priority;
  task.cores = details.cores;
  task.memory = details.memory;
  task.varies = details.varies;
  if (details.calls) task.call_time = details.calls->expected;
  for (std::size_t i = 0; !details.times.empty() && i < workers.size(); i++)
    task.times.push_back(details.time_on(workers[i].agent));
}

/// Returns the task's time at the workers' mean speed, or the mean of its row in the table of times.
Duration mean_time(const SchedulingTask& task, std::uint64_t mean_speed) {
  if (task.call_time) return *task.call_time;
  Duration total{};
  std::int64_t listed = 0;
  for (const std::optional<Duration>& time : task.times) {
    total += time.value_or(Duration());
    listed += time.has_value();
  }
  return listed > 0 ? total / listed : work_time(task.flops, mean_speed) / task.cores;
}

}  // namespace

SchedulingProblem scheduling_problem(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                     const PredictionFacts& facts) {
  SchedulingProblem problem;
  problem.tasks.reserve(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); i++) {
    const JobTask& task = tasks[i];
    problem.tasks.push_back({task.flops, task.uncertainty, task.kind, task.bytes, task.after, {}, task.name});
    for (std::size_t k = 0; k < task.after.size(); k++) problem.tasks.back().takes.push_back(bytes_taken(tasks, i, k));
  }

  for (const OrgNode& node : nodes)
    if (node.skills != 0)
      problem.workers.push_back({node.holder, node.speed > 0 ? node.speed : facts.speed.flops, node.cores, node.machine,
                                 node.skills, node.paces, node.memory});
  for (std::size_t i = 0; i < tasks.size(); i++)
    if (tasks[i].details) add_details(problem.tasks[i], *tasks[i].details, problem.workers);

  problem.members = static_cast<std::uint32_t>(nodes.size());
  problem.latency = facts.latency;
  problem.message_cost = facts.message;
  problem.bandwidth = facts.bandwidth;
  problem.direct_data = facts.direct_data;
  return problem;
}

std::vector<Duration> upward_ranks(const SchedulingProblem& problem, std::uint64_t speed) {
  std::uint64_t total = 0;
  for (const SchedulingWorker& worker : problem.workers) total += worker.speed;
  const std::uint64_t mean = problem.workers.empty() ? speed : total / problem.workers.size();

  std::vector<Duration> rank(problem.tasks.size());
  for (std::size_t i = rank.size(); i-- > 0;) {
    const SchedulingTask& task = problem.tasks[i];
    rank[i] = std::min(kPlanningHorizon, rank[i] + mean_time(task, mean));
    for (std::size_t k = 0; k < task.after.size(); k++) {
      Duration& before = rank[task.after[k]];
      before = std::max(before, rank[i] + problem.communication(task.takes[k]));
    }
  }
  return rank;
}

std::vector<Duration> upward_ranks(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                   const PredictionFacts& facts) {
  return upward_ranks(scheduling_problem(tasks, nodes, facts), facts.speed.flops);
}

JobSchedule heft_schedule(const SchedulingProblem& problem, bool insertion) {
  return Heft(problem, insertion).run();
}

std::vector<AgentId> plan_by_heft(const SchedulingProblem& problem, bool insertion) {
  return heft_schedule(problem, insertion).workers;
}

std::vector<AgentId> plan_by_heft(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                  const PredictionFacts& facts) {
  return plan_by_heft(scheduling_problem(tasks, nodes, facts));
}

JobSchedule tentative_heft(const SchedulingProblem& problem, std::uint64_t plan_up_to) {
  const auto uncertain = [](const SchedulingTask& task) { return task.uncertainty > 0 || task.varies; };
  if (std::any_of(problem.tasks.begin(), problem.tasks.end(), uncertain)) return {};
  if (problem.open_jobs > 0 || problem.tasks.size() * problem.members > plan_up_to) return {};
  return {.workers = plan_by_heft(problem), .only_if_faster = true};
}

}  // namespace conclave
