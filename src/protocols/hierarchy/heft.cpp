#include "protocols/hierarchy/heft.hpp"

#include <algorithm>
#include <numeric>
#include <set>

#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

class Heft {
 public:
  Heft(const SchedulingProblem& problem, bool insertion)
      : problem_(problem), insertion_(insertion), placed_(problem.tasks.size()) {
    for (std::size_t worker = 0; worker < problem.workers.size(); worker++)
      cores_.insert(cores_.end(), std::min<std::size_t>(problem.workers[worker].cores, problem.tasks.size()),
                    Core{worker, {}});
  }

  std::vector<AgentId> run() {
    const std::vector<Duration> rank = upward_ranks(problem_);
    std::vector<std::uint32_t> order(rank.size());
    std::iota(order.begin(), order.end(), 0);
    // Predecessors have a higher rank, or a lower number where work takes no time.
    std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return rank[a] > rank[b]; });
    std::vector<AgentId> chosen(rank.size(), kNobody);
    for (const std::uint32_t task : order) chosen[task] = problem_.workers[place(task)].agent;
    return chosen;
  }

 private:
  struct Core {
    std::size_t worker;
    std::set<std::pair<Duration, Duration>> busy;  ///< from, until
  };
  struct Place {
    std::size_t worker = 0;
    Duration done{};
  };

  std::size_t place(std::uint32_t task) {
    const auto able = [&](const Core& core) { return problem_.qualified(task, core.worker); };
    const bool anybody = std::none_of(cores_.begin(), cores_.end(), able);
    Core* best = &cores_.front();
    Duration begins{}, done = kLongestDuration;
    for (Core& core : cores_) {
      if (!anybody && !able(core)) continue;
      const Duration takes = problem_.duration(task, core.worker);
      const Duration start = gap(core, ready(task, core.worker), takes);
      if (start + takes < done) best = &core, begins = start, done = start + takes;
    }
    best->busy.emplace(begins, done);
    placed_[task] = {best->worker, done};
    return best->worker;
  }

  /// When all that a task needs can be with a worker.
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

  /// The first time from `ready` on at which the worker has so long nothing to do.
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
  std::vector<Place> placed_;  ///< by task
};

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
                                 node.skills, node.paces});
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
    rank[i] += work_time(task.flops, mean);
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

std::vector<AgentId> plan_by_heft(const SchedulingProblem& problem, bool insertion) {
  return Heft(problem, insertion).run();
}

std::vector<AgentId> plan_by_heft(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                  const PredictionFacts& facts) {
  return plan_by_heft(scheduling_problem(tasks, nodes, facts));
}

JobSchedule tentative_heft(const SchedulingProblem& problem, std::uint64_t plan_up_to) {
  const auto uncertain = [](const SchedulingTask& task) { return task.uncertainty > 0; };
  if (std::any_of(problem.tasks.begin(), problem.tasks.end(), uncertain)) return {};
  if (problem.tasks.size() * problem.members > plan_up_to) return {};
  return {.workers = plan_by_heft(problem), .only_if_faster = true};
}

}  // namespace conclave
