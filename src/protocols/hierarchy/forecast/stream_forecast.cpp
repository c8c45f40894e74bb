#include "protocols/hierarchy/forecast/stream_forecast.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "core/estimate.hpp"
#include "core/statistics/percentile.hpp"
#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

constexpr std::size_t kArrivalsRemembered = 64;
/// Fewer jobs show no rate.
constexpr std::size_t kArrivalsLeast = 3;
/// A stream that has been silent for this many of its mean intervals has ended.
constexpr std::int64_t kSilentIntervals = 4;
/// The most tasks and choices of workers in one simulation.
constexpr std::size_t kDispatchStepsMax = 50'000;
/// With more open jobs for each core, the work that is queued ahead explains nearly all of the delay.
constexpr std::size_t kOpenJobsPerCoreMax = 8;

/// The expected jobs, keyed by the time from now until their arrival.
using ExpectedJobs = std::multimap<Time, const JobArrival*>;

/// Each frequent owner is a stream, and all other owners together are one more.
ExpectedJobs expected_jobs(const std::deque<JobArrival>& recent) {
  std::map<AgentId, std::size_t> counts;
  for (const JobArrival& each : recent) counts[each.owner]++;
  std::map<AgentId, std::vector<const JobArrival*>> streams;
  for (const JobArrival& each : recent) streams[counts[each.owner] > 1 ? each.owner : kNobody].push_back(&each);

  ExpectedJobs expected;
  for (const auto& [owner, jobs] : streams) {
    if (jobs.size() < kArrivalsLeast) continue;
    std::vector<Duration> intervals;
    for (std::size_t i = 1; i < jobs.size(); i++) intervals.push_back(jobs[i]->at - jobs[i - 1]->at);
    const Duration mean = (jobs.back()->at - jobs.front()->at) / std::ssize(intervals);
    const Duration median = percentile(intervals, 50), silence = recent.back().at - jobs.back()->at;
    if (silence / kSilentIntervals >= mean) continue;

    Time at(silence <= median ? median - silence : median);
    for (auto job = jobs.rbegin(); job != jobs.rend(); ++job, at += mean) expected.emplace(at, *job);
  }
  return expected;
}

/// True for independent tasks that no job like the recent ones would overtake.
bool waits_only_once(const JobArrival& latest, const std::deque<JobArrival>& recent) {
  const auto priority = [](const JobTask& task) { return details_of(task).priority; };
  const std::vector<JobTask>& tasks = latest.job->tasks;
  const std::uint32_t lowest = priority(*std::ranges::min_element(tasks, {}, priority));
  const auto overtakes = [&](const JobArrival& other) {
    return other.order == JobOrder::rank || (other.order == JobOrder::fair_share && other.owner != latest.owner) ||
           priority(*std::ranges::max_element(other.job->tasks, {}, priority)) > lowest;
  };
  return std::ranges::all_of(tasks, [](const JobTask& task) { return task.after.empty(); }) &&
         std::ranges::none_of(recent, overtakes);
}

/// Team::dispatch() for one manager of all workers, with exact estimates and without contention on links.
class DispatchSimulation {
 public:
  DispatchSimulation(const StreamState& state, const HierarchyJob& job)
      : state_(state), job_(job.job), hold_(longest_hold(state.nodes, state.facts.limits) / 2) {
    for (const JobTask& task : job.tasks) priority_ = std::min(priority_, details_of(task).priority);
    std::vector<std::uint32_t> depth(state.nodes.size());
    for (std::size_t i = 0; i < depth.size(); i++) {
      const OrgNode& node = state.nodes[i];
      if (i > 0) levels_ = std::max(levels_, depth[i] = depth[node.parent] + 1);
      if (node.skills == 0) continue;
      workforce_.add(node.holder, {kWithRoom, node.skills, node.speed, node.paces}, Time(), node.cores, node.memory);
      room_[node.holder] = std::int64_t{state.facts.limits.window} * node.cores;
      workers_with_room_++;
    }
  }

  void add_open(const TaskLedger& ledger) {
    const std::vector<JobTask>& all = ledger.job().tasks;
    std::vector<std::uint32_t> numbers(all.size(), kNoTask);
    for (std::uint32_t i = 0; i < all.size() && steps_ <= kDispatchStepsMax; i++) {
      if (!ledger.exists(i) || ledger.settled(i) || details_of(all[i]).priority < priority_) continue;
      const TaskName name{ledger.job().job, i};
      numbers[i] = add(all[i], numbers, ledger.owner(), state_.timetable.turn(name), ledger.urgency_of(i));
      Task& task = tasks_.back();
      task.own = name.job == job_;
      own_open_ += task.own;
      if (!state_.timetable.is_optional(name.job)) task.worker = state_.timetable.worker(name);

      const auto given = state_.progress.find(name);
      if (task.missing > 0 || given == state_.progress.end() || !workforce_.has(given->second.worker)) continue;
      given_.emplace(std::pair(given->second.share_left, numbers[i]), given->second);
      task.released = true;
    }
    release_job(numbers, [&](std::uint32_t task) { return state_.timetable.follows({ledger.job().job, task}); });
  }

  /// Returns the makespan of the job, or nothing if the simulation is too long or cannot end it.
  std::optional<Duration> run(ExpectedJobs expected) {
    if (steps_ > kDispatchStepsMax) return std::nullopt;

    // The tasks that are already assigned need only their remaining time.
    for (const auto& [order, progress] : given_) {
      Workforce::Choice choice = workforce_.of(progress.worker, work_of(tasks_[order.second]), now_);
      choice.done += progress.left / choice.slots - choice.takes;
      give(order.second, choice);
    }

    while (own_open_ > 0) {
      dispatch();
      if (results_.empty() || steps_ > kDispatchStepsMax) return std::nullopt;
      now_ = std::min(results_.begin()->first, expected.empty() ? kNever : expected.begin()->first);
      if (now_ == results_.begin()->first) {
        finish(results_.extract(results_.begin()).mapped());
      } else {
        add_expected(*expected.extract(expected.begin()).mapped());
      }
    }
    return now_ - Time();
  }

 private:
  /// The two branches of the workforce, so that a search passes over all full workers at once.
  static constexpr std::uint32_t kWithRoom = 0, kFull = 1;

  struct Task {
    const JobTask* source;
    std::uint64_t turn;
    Duration urgency;
    bool own = false;
    AgentId worker = kNobody;   ///< The worker for which it is planned, or that has it.
    std::uint32_t missing = 0;  ///< The results that it waits for, and the task that it follows.
    bool released = false;
    std::uint32_t follower = kNoTask;
    std::vector<std::uint32_t> successors{};
  };
  using Rank = std::tuple<std::uint32_t, std::uint64_t, Duration, std::uint32_t>;

  Rank rank(std::uint32_t number) const {
    const Task& task = tasks_[number];
    return {~details_of(*task.source).priority, task.turn, -task.urgency, number};
  }

  static Workforce::Work work_of(const Task& task) {
    return {task.source->flops, task.source->kind, task.source->kind != kNoSkill, &details_of(*task.source)};
  }

  /// `numbers` has the positions in `tasks_` of the job's earlier tasks, or kNoTask.
  std::uint32_t add(const JobTask& source, const std::vector<std::uint32_t>& numbers, AgentId owner, std::uint64_t turn,
                    Duration urgency) {
    const auto number = static_cast<std::uint32_t>(tasks_.size());
    tasks_.push_back({&source, turn, urgency});
    for (const std::uint32_t before : source.after) {
      if (numbers[before] == kNoTask) continue;
      tasks_[numbers[before]].successors.push_back(number);
      tasks_.back().missing++;
    }
    for (const AgentId each : {owner, kNobody}) next_turn_[each] = std::max(next_turn_[each], turn + 1);
    steps_++;
    return number;
  }

  void add_expected(const JobArrival& arrival) {
    const AgentId behind = arrival.order == JobOrder::fair_share ? arrival.owner : kNobody;
    const std::uint64_t first_turn = arrival.order == JobOrder::rank ? 0 : std::max(served_, next_turn_[behind]);
    const std::vector<JobTask>& all = arrival.job->tasks;
    std::vector<std::uint32_t> numbers(all.size(), kNoTask);
    for (std::size_t i = 0; i < all.size(); i++) {
      if (details_of(all[i]).priority < priority_) continue;
      numbers[i] = add(all[i], numbers, arrival.owner, first_turn + arrival.turns[i], arrival.urgencies[i]);
      if (!arrival.workers.empty()) tasks_.back().worker = arrival.workers[i];
    }
    release_job(numbers, [&](std::uint32_t task) { return arrival.follows.empty() ? kNoTask : arrival.follows[task]; });
  }

  /// `follows` is as in the Timetable.
  void release_job(const std::vector<std::uint32_t>& numbers, const auto& follows) {
    for (std::uint32_t i = 0; i < numbers.size(); i++) {
      const std::uint32_t before = numbers[i] == kNoTask || follows(i) == kNoTask ? kNoTask : numbers[follows(i)];
      if (before == kNoTask || tasks_[before].released) continue;
      tasks_[before].follower = numbers[i];
      tasks_[numbers[i]].missing++;
    }
    for (const std::uint32_t number : numbers) release_if_ready(number);
  }

  void release_if_ready(std::uint32_t number) {
    while (number != kNoTask && tasks_[number].missing == 0 && !std::exchange(tasks_[number].released, true)) {
      ready_.insert(rank(number));
      number = tasks_[number].follower;
      if (number != kNoTask) tasks_[number].missing--;
    }
  }

  Duration trip(std::uint64_t bytes) const {
    const PredictionFacts& facts = state_.facts;
    const Duration input =
        std::max(facts.message, facts.limits.handling) + time_for_bytes(facts.limits.handling_per_mb, bytes);
    return (facts.latency + input + transfer_time(bytes, facts.bandwidth)) * levels_;
  }

  /// The chosen worker may have no room yet.
  Workforce::Choice choose(const Task& task) const {
    const Time there = now_ + trip(0);
    Workforce::Work work = work_of(task);
    if (workforce_.can(task.worker, work)) return workforce_.of(task.worker, work, there);
    const auto soonest = [&](bool with_room) {
      return workforce_.soonest(
          work, {}, there, [&](std::uint32_t branch) { return with_room && branch == kFull ? kFarFuture : there; });
    };

    Workforce::Choice best = soonest(false);
    if (best.worker == kNobody) {
      work.by_role = false;
      best = soonest(false);
    }

    if (best.worker == kNobody || best.branch == kWithRoom) return best;
    const Workforce::Choice other = soonest(true);
    return Workforce::hardly_later(other, best, now_) ? other : best;
  }

  void dispatch() {
    std::vector<Workforce::Choice> reserved;
    for (auto next = ready_.begin(); next != ready_.end() && workers_with_room_ > 0; steps_++) {
      const std::uint32_t number = std::get<3>(*next);
      const Workforce::Choice choice = choose(tasks_[number]);
      if (choice.worker != kNobody && choice.branch == kWithRoom) {
        give(number, choice);
        next = ready_.erase(next);
        continue;
      }
      ++next;
      if (choice.worker == kNobody) continue;
      reserved.push_back(choice);
      workforce_.book(choice.worker, choice.done, choice.slots, choice.memory);
    }

    // Undo the bookings of the tasks that still wait.
    for (auto each = reserved.rbegin(); each != reserved.rend(); ++each) {
      workforce_.release(each->worker, each->done, now_, each->slots, each->memory);
      workforce_.set_free(each->worker, each->free);
    }
  }

  void change_room(const Task& task, std::int64_t sign) {
    std::int64_t& room = room_.at(task.worker);
    workers_with_room_ -= room > 0;
    room += sign * details_of(*task.source).cores;
    workers_with_room_ += room > 0;
    workforce_.set_branch(task.worker, room > 0 ? kWithRoom : kFull);
  }

  void give(std::uint32_t number, const Workforce::Choice& choice) {
    Task& task = tasks_[number];
    task.worker = choice.worker;
    change_room(task, -1);
    workforce_.book(choice.worker, choice.done, choice.slots, choice.memory);
    results_.emplace(choice.done + trip(task.source->bytes) + hold_, number);
  }

  void finish(std::uint32_t number) {
    const Task& task = tasks_[number];
    change_room(task, 1);
    own_open_ -= task.own;
    served_ = std::max(served_, task.turn);
    for (const std::uint32_t later : task.successors)
      if (--tasks_[later].missing == 0) release_if_ready(later);
  }

  const StreamState& state_;
  const std::uint64_t job_;
  const Duration hold_;                  ///< The mean time for which managers hold a result.
  std::uint32_t priority_ = UINT32_MAX;  ///< The lowest priority among the job's tasks.
  std::uint32_t levels_ = 0;
  Workforce workforce_;
  std::map<AgentId, std::int64_t> room_;  ///< The free cores in each worker's window.
  std::size_t workers_with_room_ = 0;
  std::vector<Task> tasks_;
  /// The tasks that are assigned at the start. Running tasks come first.
  std::map<std::pair<double, std::uint32_t>, AssignmentProgress> given_;
  std::set<Rank> ready_;
  /// The assigned tasks, keyed by the arrival of their results at the root.
  std::multimap<Time, std::uint32_t> results_;
  std::map<AgentId, std::uint64_t> next_turn_;  ///< The next turn of each owner. kNobody stands for all owners.
  std::uint64_t served_ = 0;                    ///< the highest turn of a finished task
  std::size_t own_open_ = 0;
  std::size_t steps_ = 0;
  Time now_{};
};

}  // namespace

void StreamForecast::note_arrival(Time now, const TaskLedger& ledger, const Timetable& timetable, JobOrder order,
                                  const JobSchedule& plan) {
  std::vector<std::uint64_t> turns(ledger.offered()->tasks.size());
  for (std::uint32_t task = 0; task < turns.size(); task++) turns[task] = timetable.turn({ledger.job().job, task});
  const std::uint64_t lowest = std::ranges::min(turns);
  for (std::uint64_t& turn : turns) turn -= lowest;
  recent_.push_back({now, ledger.owner(), ledger.offered(), order, ledger.urgencies(), std::move(turns)});
  if (!plan.only_if_faster) {
    recent_.back().workers = plan.workers;
    recent_.back().follows = worker_order(plan, ledger.offered()->tasks);
  }

  // Forget the oldest arrivals, and more of them if their tasks would exceed the steps of a simulation.
  std::size_t tasks = 0;
  for (const JobArrival& each : recent_) tasks += each.urgencies.size();
  for (; recent_.size() > (tasks > kDispatchStepsMax ? 1 : kArrivalsRemembered); recent_.pop_front())
    tasks -= recent_.front().urgencies.size();
}

std::optional<Duration> StreamForecast::delay(const StreamState& state) const {
  std::size_t cores = 0;
  for (const OrgNode& node : state.nodes) cores += node.skills != 0 ? node.cores : 0;
  if (state.jobs.begun() > kOpenJobsPerCoreMax * cores || waits_only_once(recent_.back(), recent_)) return std::nullopt;
  ExpectedJobs expected = expected_jobs(recent_);
  if (state.jobs.begun() == 1 && expected.empty()) return std::nullopt;

  const HierarchyJob& job = *recent_.back().job;
  DispatchSimulation alone(state, job), shared(state, job);
  alone.add_open(*state.jobs.ledger(job.job));
  const std::optional<Duration> least = alone.run({});
  if (!least || (state.jobs.begun() == 1 && Time(*least) <= expected.begin()->first)) return std::nullopt;

  for (const TaskLedger* ledger : state.jobs.ledgers()) shared.add_open(*ledger);
  const std::optional<Duration> makespan = shared.run(std::move(expected));
  return makespan ? std::optional(std::max(Duration(), *makespan - *least)) : std::nullopt;
}

}  // namespace conclave
