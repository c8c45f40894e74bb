#include "protocols/hierarchy/root/prediction.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <queue>
#include <set>
#include <tuple>

#include "core/estimate.hpp"
#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/root/bounds.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

PredictionFacts without_handling(PredictionFacts facts) {
  facts.limits.handling = {};
  return facts;
}

/// The tasks that a worker has been given. Each keeps its place in the window until its result has reached the queue.
/// A worker therefore waits for orders if w - 1 tasks are shorter than the round trip r, for a window of w. On p
/// workers, n tasks of length t then take (n / (p w)) (t + r) + (w - 1) t.
class WorkerWindow {
 public:
  explicit WorkerWindow(std::size_t places = 1) : places_(places) {}

  /// Takes a place for a task. Returns when the queue learns that it is free, or nothing if it has never been used.
  std::optional<Time> take() {
    if (freed_.size() < places_) return std::nullopt;
    const Time first = freed_.top();
    freed_.pop();
    return first;
  }
  void free_at(Time time) { freed_.push(time); }

  /// The sum of the worker's waits for orders if all routes are the slowest, without the effects of one on the next.
  Duration worst_wait{};

 private:
  std::size_t places_;
  std::priority_queue<Time, std::vector<Time>, std::greater<>> freed_;
};

class Forecast {
 public:
  Forecast(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes, const PredictionFacts& facts,
           const std::vector<AgentId>& plan, const std::vector<Duration>& urgencies, const PredictionQueue& queue)
      : tasks_(tasks),
        plan_(plan),
        tails_(queue.tails),
        facts_(facts),
        at_team_leaders_(queue.at_team_leaders),
        busy_hold_(queue.hold),
        rank_(urgencies.empty() ? upward_ranks(tasks, nodes, facts) : urgencies),
        successors_(tasks.size()),
        followers_(tasks.size(), kNoTask),
        missing_(tasks.size()),
        holders_(tasks.size()),
        made_on_(tasks.size()),
        known_at_(tasks.size()),
        handling_(nodes, without_handling(facts), false) {
    std::vector<std::uint32_t> depth(nodes.size()), branch(nodes.size());
    for (std::uint32_t i = 0; i < nodes.size(); i++) {
      const OrgNode& node = nodes[i];
      if (i > 0) depth[i] = depth[node.parent] + 1, branch[i] = depth[i] == 1 ? i : branch[node.parent];
      if (node.skills == 0) continue;
      const std::uint64_t speed = node.speed > 0 ? node.speed : facts.speed.flops;
      const bool specialist = i == 0 && nodes.size() > 1;
      if (specialist) root_ = node.holder;
      const auto backlog = queue.backlog.find(node.holder);
      const Time free = Time() + (backlog == queue.backlog.end() ? Duration() : backlog->second);
      (specialist ? working_root_ : workforce_)
          .add(node.holder, {branch[i], node.skills, speed, node.paces}, free, node.cores, node.memory);
      if (facts.direct_data) hosts_[node.holder] = node.machine != 0 ? node.machine : (std::uint64_t{1} << 32) + i;
      if (!specialist) depths_[branch[i]] = std::max(depths_[branch[i]], depth[i]);
      busy_[node.holder] = Duration::zero();
      windows_.emplace(node.holder, std::size_t{facts.limits.window} * node.cores);
      cores_ += node.cores, speed_ += speed * node.cores, fastest_ = std::max(fastest_, speed);
    }
    for (const auto& [each, levels] : depths_) branches_.push_back(each), even_ &= levels == depths_.begin()->second;
    for (std::uint32_t task = 0; task < queue.follows.size(); task++)
      if (queue.follows[task] != kNoTask) followers_[queue.follows[task]] = task, missing_[task]++;
  }

  /// Lets workers prefer the tasks of their present roles, as WindowDispatcher::give_in_role() does.
  void keep_roles(const std::vector<OrgNode>& nodes, StatedOrder stated_order) {
    roles_.emplace(nodes, nullptr);
    stated_order_ = stated_order;
  }

  /// Lets a task start only when its order can have arrived. Otherwise run() only notes such waits.
  void keep_windows() { keeps_windows_ = true; }
  bool has_waits() const { return has_waits_; }
  /// Lets members take their time for each input. Otherwise only their signatures and weak leaders cost time.
  void keep_handling(const std::vector<OrgNode>& nodes, bool with_margin) { handling_ = {nodes, facts_, with_margin}; }
  bool caps_heartbeats() const { return handling_.caps_heartbeats(); }
  /// The largest WorkerWindow::worst_wait per core.
  Duration worst_wait() const { return worst_wait_; }

  PerformancePredicted run() {
    for (std::uint32_t i = 0; i < tasks_.size(); i++) {
      for (const std::uint32_t before : tasks_[i].after) successors_[before].push_back(i);
      missing_[i] += tasks_[i].after.size();
      if (missing_[i] == 0) moments_.insert({Duration::zero(), true, -rank_[i], i});
    }
    while (!depths_.empty() && (!moments_.empty() || link_in_.next() < Duration::max())) {
      const Duration coming = link_in_.next();
      if (moments_.empty() || coming < std::get<0>(*moments_.begin())) {
        note_result(link_in_.pop(), coming);
        continue;
      }
      const auto [at, ready, rank, task] = moments_.extract(moments_.begin()).value();
      ready ? begin(task, at) : link_in_.add(task, at, transfer(bytes_up(task)));
      if (ready && followers_[task] != kNoTask) note_met(followers_[task], at);
    }
    return summary();
  }

 private:
  /// When; whether a task is ready or its result comes to the root; its rank, most urgent first; the task.
  using Moment = std::tuple<Duration, bool, Duration, std::uint32_t>;

  void note_result(std::uint32_t task, Duration at) {
    makespan_ = std::max(makespan_, tails_.empty() ? at : at + tails_[task]);
    known_at_[task] = at;
    for (const std::uint32_t later : successors_[task]) note_met(later, at);
  }

  /// One of the things that a task waits for has happened.
  void note_met(std::uint32_t task, Duration at) {
    if (--missing_[task] > 0) return;
    // A root without workers notes a result when it assigns the task, so that time may be later.
    for (const std::uint32_t before : tasks_[task].after) at = std::max(at, known_at_[before]);
    moments_.insert({at, true, -rank_[task], task});
  }

  /// Gives a task to somebody. A root that has nobody does all itself.
  void begin(std::uint32_t task, Duration at) {
    if (working_root_.can(root_, work_of(task, true))) return begin_at_root(task, at);
    const bool alone = depths_.begin()->second == 0;
    for (std::uint32_t given = kNoTask; given != task;) {
      const Duration sent = alone ? at : root_free_ = std::max(root_free_, at) + handling_.per_task();
      Workforce::Choice chosen = choose(task, sent);
      given = roles_ ? take_in_role(task, sent, chosen) : task;
      assign(given, chosen, sent);
    }
  }

  std::uint32_t role_of(std::uint32_t task) const { return tasks_[task].kind < 32 ? 1U << tasks_[task].kind : 0; }

  /// The ready task that the chosen worker gets instead of changing its role for `passed`, or else `passed`. Updates
  /// `chosen` for that task.
  std::uint32_t take_in_role(std::uint32_t passed, Duration at, Workforce::Choice& chosen) {
    const TaskDetails& details = details_of(tasks_[passed]);
    if (details.restricted() || roles_->holds(chosen.worker, role_of(passed)) || !roles_->has_holder(role_of(passed)))
      return passed;
    auto next = moments_.begin();
    for (std::size_t ahead = 1; next != moments_.end() && ahead < kRoleLookahead; ++next, ahead++) {
      const auto [since, ready, rank, task] = *next;
      if (since > at || (stated_order_ == StatedOrder::of_tasks && rank_[task] != rank_[passed])) break;
      const TaskDetails& other = details_of(tasks_[task]);
      if (!ready || other.restricted() || other.priority < details.priority) continue;
      if (!roles_->holds(chosen.worker, role_of(task))) continue;
      const Workforce::Choice best = choose(task, at);
      const Workforce::Choice own = workforce_.of(chosen.worker, work_of(task, true), best.done - best.takes);
      if (own.takes > best.takes && !Workforce::hardly_later(own, best, chosen.free)) break;
      chosen = own;
      moments_.erase(next);
      return task;
    }
    return passed;
  }

  /// Gives the task a place in its worker's window, and returns when it ends.
  Time enter_window(std::uint32_t task, const Workforce::Choice& chosen) {
    const std::uint32_t levels = at_team_leaders_ ? 1 : depths_.at(chosen.branch);
    const auto one_way = [&](std::uint64_t bytes) { return trip(levels, bytes) + transfer(bytes); };
    WorkerWindow& window = windows_.at(chosen.worker);
    Duration wait{};
    if (const std::optional<Time> freed = window.take()) {
      wait = *freed + one_way(facts_.direct_data ? 0 : bytes_to(task, chosen.branch)) - (chosen.done - chosen.takes);
      const Duration detour = std::max(Duration(), facts_.limits.hop - facts_.latency - facts_.message) * 2 * levels;
      window.worst_wait = std::min(kLongestDuration, window.worst_wait + std::max(Duration(), wait + detour));
      worst_wait_ = std::max(worst_wait_, window.worst_wait / workforce_.cores(chosen.worker));
      has_waits_ = has_waits_ || wait > Duration();
    }
    const Time done = chosen.done + (keeps_windows_ ? std::max(wait, Duration()) : Duration());
    window.free_at(done + one_way(bytes_up(task)) + handling_.per_input() + (at_team_leaders_ ? Duration() : hold()));
    return done;
  }

  void assign(std::uint32_t task, Workforce::Choice chosen, Duration at) {
    const bool alone = depths_.begin()->second == 0;
    if (!alone && facts_.limits.hop > Duration()) chosen.done = enter_window(task, chosen);
    if (roles_) roles_->note_task(chosen.worker, role_of(task) & workforce_.kind(chosen.worker).skills, chosen.done);
    const std::uint32_t depth = depths_.at(chosen.branch);
    if (const std::uint64_t bytes = bytes_to(task, chosen.branch); !alone && !facts_.direct_data && bytes > kBulkBytes)
      link_out_free_ = std::max(link_out_free_, at) + transfer(bytes);
    for (const std::uint32_t before : tasks_[task].after) holders_[before].insert(chosen.branch);
    holders_[task].insert(chosen.branch);
    const Duration pause = handling_.pause(chosen.takes, workforce_.cores(chosen.worker), !alone);
    workforce_.book(chosen.worker, std::min(Time(kPlanningHorizon), chosen.done + pause), chosen.slots, chosen.memory);
    // The way up includes the handling of the computation's end, but a root without workers has none.
    chosen.done += alone ? pause : pause - handling_.per_input();
    if (facts_.direct_data) made_on_[task] = hosts_.at(chosen.worker);
    busy_[chosen.worker] += chosen.takes;
    messages_ += 2 * depth;
    const Duration done = chosen.done - Time() + Duration(alone);  // its time has been cut to whole nanoseconds
    if (alone) return note_result(task, done);
    const Duration verifying = facts_.limits.verify * std::max<std::int64_t>(0, std::int64_t{depth} - 1);
    moments_.insert({done + trip(depth, bytes_up(task)) + verifying + hold(), false, {}, task});
  }

  /// With few tasks and no other job, most results find their managers' gaps over, or end a branch's last open task.
  Duration hold() const {
    return std::max(busy_hold_, std::ssize(tasks_) > cores_ / 2 ? handling_.hold() : Duration());
  }

  /// A task for which only the root is qualified.
  void begin_at_root(std::uint32_t task, Duration at) {
    const Time arrival = Time() + at + (facts_.direct_data ? transfer(bytes_to(task, 0)) : Duration());
    Workforce::Choice chosen = working_root_.of(root_, work_of(task, true), arrival);
    chosen.done += handling_.pause(chosen.takes, working_root_.cores(root_), false);
    working_root_.book(root_, chosen.done, chosen.slots, chosen.memory);
    holders_[task].insert(0);
    busy_[root_] += chosen.takes;
    moments_.insert({chosen.done - Time() + Duration(1), false, {}, task});
  }

  /// With a static schedule and direct data, each input leaves when the root hears of it. They share the worker's link.
  Time pushed_inputs_arrive(std::uint32_t task, std::uint32_t branch, std::uint64_t host) const {
    std::vector<std::pair<Duration, std::uint64_t>> inputs;
    for (std::size_t i = 0; i < tasks_[task].after.size(); i++)
      if (const std::uint32_t before = tasks_[task].after[i];
          !holders_[before].contains(branch) && made_on_[before] != host && bytes_taken(tasks_, task, i) > kBulkBytes)
        inputs.emplace_back(known_at_[before], bytes_taken(tasks_, task, i));
    std::sort(inputs.begin(), inputs.end());
    Duration last{};
    for (const auto& [known, bytes] : inputs) last = std::max(last, known + trip(2, 0)) + transfer(bytes);
    return Time() + last;
  }

  /// Somebody who works at such tasks, or anybody if there is none.
  Workforce::Choice choose(std::uint32_t task, Duration at) const {
    const auto arrival_of = [&](std::uint32_t depth, std::uint64_t bytes) {
      if (travels_directly(bytes, facts_.direct_data))
        return Time() + std::min(kPlanningHorizon, at + trip(depth + 3, 0) + transfer(bytes));
      const Duration leaves = bytes > kBulkBytes ? std::max(link_out_free_, at) + transfer(bytes) : at;
      return Time() + std::min(kPlanningHorizon, leaves + trip(depth, bytes));
    };
    const auto arrival = [&](std::uint32_t branch) { return arrival_of(depths_.at(branch), bytes_to(task, branch)); };
    const JobTask& job = tasks_[task];
    if (const AgentId planned = plan_.empty() ? kNobody : plan_[task]; planned != kNobody) {
      const std::uint32_t branch = workforce_.kind(planned).branch;
      const std::uint64_t bytes = bytes_to(task, branch, facts_.direct_data ? hosts_.at(planned) : 0);
      const Time there =
          travels_directly(bytes, facts_.direct_data)
              ? std::max(arrival_of(depths_.at(branch), 0), pushed_inputs_arrive(task, branch, hosts_.at(planned)))
              : arrival_of(depths_.at(branch), bytes);
      return workforce_.of(planned, work_of(task, false), there);
    }
    std::vector<std::uint32_t> near;  // where it may be sooner than anywhere
    Time there = kFarFuture;
    bool ignores_input = false;
    if (even_) {
      // A plain task is placed as if small inputs took the same time to each branch.
      const std::uint64_t ignored_bytes = details_of(job).constrained() ? 0 : kBulkBytes;
      std::set<std::uint32_t> holders;
      for (std::size_t i = 0; i < job.after.size(); i++) {
        const std::uint32_t before = job.after[i];
        if (tasks_[before].bytes > ignored_bytes)
          holders.insert(holders_[before].begin(), holders_[before].end());
        else if (bytes_taken(tasks_, task, i) > 0)
          ignores_input = true;
      }
      if (root_ != kNobody) holders.erase(0);  // the root has made that result, and is no branch
      near.assign(holders.begin(), holders.end());
      there = arrival_of(depths_.begin()->second, bytes_to(task, UINT32_MAX));
    } else {
      for (const std::uint32_t branch : branches_) there = std::min(there, arrival(branch));
    }

    const auto soonest = [&](Workforce::Work work) {
      work.may_arrive_early = ignores_input;
      return workforce_.soonest(work, near, there, arrival);
    };
    for (const bool by_role : {true, false})
      if (const auto chosen = soonest(work_of(task, by_role)); chosen.worker != kNobody) return chosen;
    return soonest({job.flops, job.kind, false});  // it fits no worker
  }

  Workforce::Work work_of(std::uint32_t task, bool by_role) const {
    const JobTask& own = tasks_[task];
    return {own.flops, own.kind, by_role, own.details ? &*own.details : nullptr};
  }

  /// max(T1 / P, T∞) in terms of each task's shortest time, for tasks that have several cores, a table of times or
  /// calls.
  Duration lower_bound_by_times() const {
    std::vector<Duration> end(tasks_.size());
    Duration total{}, span{};
    for (std::uint32_t task = 0; task < tasks_.size(); task++) {
      const TaskDetails& details = details_of(tasks_[task]);
      Duration least = work_time(tasks_[task].flops, fastest_) / details.cores;
      if (!details.times.empty()) least = std::ranges::min(details.times, {}, &WorkerTime::time).time;
      if (details.calls) least = details.calls->expected;
      for (const std::uint32_t before : tasks_[task].after) end[task] = std::max(end[task], end[before]);
      span = std::max(span, end[task] += least);
      total += least * details.cores / cores_;
    }
    return std::min(makespan_, std::max(span, total));  // the forecast may have placed a task that fits no worker
  }

  /// What a branch needs to be sent for a task. Results that were made on `host` are there already.
  std::uint64_t bytes_to(std::uint32_t task, std::uint32_t branch, std::uint64_t host = 0) const {
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < tasks_[task].after.size(); i++) {
      const std::uint32_t before = tasks_[task].after[i];
      if (!holders_[before].contains(branch) && (host == 0 || made_on_[before] != host))
        bytes += bytes_taken(tasks_, task, i);
    }
    return bytes;
  }

  /// Of a result, on its way to the root.
  std::uint64_t bytes_up(std::uint32_t task) const {
    if (root_ != kNobody && holders_[task].contains(0)) return 0;
    return travels_directly(tasks_[task].bytes, facts_.direct_data) && !successors_[task].empty() ? 0
                                                                                                  : tasks_[task].bytes;
  }

  Duration transfer(std::uint64_t bytes) const { return transfer_time(bytes, facts_.bandwidth); }
  /// Between the root and so many levels below it, without the root's own link.
  Duration trip(std::uint32_t depth, std::uint64_t bytes) const {
    const Duration hop = facts_.latency + std::max(facts_.message, handling_.per_input());
    const Duration handling = repeated(time_for_bytes(facts_.limits.handling_per_mb, bytes), depth);
    return hop * depth + handling + transfer(bytes) * (depth > 0 ? depth - 1 : 0);
  }

  PerformancePredicted summary() const {
    const TaskAnalysed job = analyse(0, tasks_);
    PerformancePredicted predicted;
    predicted.makespan = makespan_;
    predicted.messages = messages_ + 1;  // and the report to the owner
    if (depths_.empty()) return predicted;
    const Duration work = work_time(job.work_flops, speed_);
    const Duration span = work_time(job.span_flops, fastest_);
    const auto by_times = [](const JobTask& task) { return details_of(task).constrained() || details_of(task).calls; };
    predicted.lower = std::ranges::any_of(tasks_, by_times) ? lower_bound_by_times() : std::max(work, span);
    const std::int64_t whole = std::max<std::int64_t>(1, makespan_.count() / 1000);
    std::int64_t total = 0, most = 0;
    for (const auto& [worker, each] : busy_) total += each.count() / whole, most = std::max(most, each.count() / whole);
    predicted.load_mean = static_cast<std::uint64_t>(total) / busy_.size();
    predicted.load_max = static_cast<std::uint64_t>(most);
    return predicted;
  }

  const std::vector<JobTask>& tasks_;
  const std::vector<AgentId>& plan_;
  const std::vector<Duration>& tails_;
  const PredictionFacts facts_;
  const bool at_team_leaders_;
  const Duration busy_hold_;  ///< See PredictionQueue::hold.
  const std::vector<Duration> rank_;
  std::vector<std::vector<std::uint32_t>> successors_;
  std::vector<std::uint32_t> followers_;          ///< by task: the next one on its planned worker
  std::vector<std::size_t> missing_;              ///< by task: results that it waits for, and the task that it follows
  std::vector<std::set<std::uint32_t>> holders_;  ///< by task: branches that have its result
  std::vector<std::uint64_t> made_on_;            ///< by task: its host, with direct data
  std::vector<Duration> known_at_;                ///< by task: when the root has its result
  std::map<AgentId, std::uint64_t> hosts_;        ///< by worker, likewise; none is 0
  std::set<Moment> moments_;
  Workforce workforce_;
  Workforce working_root_;  ///< a root that has workers, and is the only one qualified for some tasks
  AgentId root_ = kNobody;  ///< that root
  std::map<std::uint32_t, std::uint32_t> depths_;  ///< by branch: levels between the root and its workers
  std::vector<std::uint32_t> branches_;
  bool even_ = true;                  ///< all are as deep
  std::map<AgentId, Duration> busy_;  ///< by worker
  std::uint64_t speed_ = 0;           ///< of all workers together
  std::uint64_t fastest_ = 0;
  std::int64_t cores_ = 0;
  Duration root_free_{};
  Duration link_out_free_{};
  SharedLink link_in_;
  Duration makespan_{};
  std::uint64_t messages_ = 0;
  std::optional<ExpectedRoles> roles_;  ///< see keep_roles()
  StatedOrder stated_order_{};
  std::map<AgentId, WorkerWindow> windows_;
  bool keeps_windows_ = false;
  bool has_waits_ = false;
  Duration worst_wait_{};
  HandlingCosts handling_;  ///< see keep_handling()
};

/// If all workers are equally able at all roles, it does not matter which of them switch.
bool has_unequal_switching(const std::vector<OrgNode>& nodes) {
  const auto switching = std::ranges::find_if(nodes, [](const OrgNode& node) { return node.assigned.has_value(); });
  return switching != nodes.end() && std::ranges::any_of(nodes, [&](const OrgNode& node) {
           return node.skills != 0 && (node.skills != switching->skills || node.paces != switching->paces);
         });
}

}  // namespace

PerformancePredicted predict(Epoch epoch, std::uint64_t job, const std::vector<JobTask>& tasks,
                             const std::vector<OrgNode>& nodes, const PredictionFacts& facts,
                             const std::vector<AgentId>& plan, const std::vector<Duration>& urgencies,
                             const PredictionQueue& queue) {
  // A difference below these shares, 5% and 2%, is within the error of either forecast.
  constexpr std::int64_t kRoleResolution = 20, kWindowResolution = 50;
  bool keeps_roles = false;
  const auto refined = [&](bool in_roles, bool in_windows, bool with_handling = false) {
    Forecast forecast(tasks, nodes, facts, plan, urgencies, queue);
    if (in_roles) forecast.keep_roles(nodes, queue.stated_order);
    if (in_windows) forecast.keep_windows();
    if (with_handling) forecast.keep_handling(nodes, queue.has_deadline);
    PerformancePredicted result = forecast.run();
    result.caps_heartbeats = forecast.caps_heartbeats();
    return result;
  };
  Forecast plain(tasks, nodes, facts, plan, urgencies, queue);
  PerformancePredicted predicted = plain.run();
  if (plan.empty() && !facts.limits.any_worker && nodes.size() > 1 && has_unequal_switching(nodes)) {
    const PerformancePredicted in_roles = refined(true, false);
    keeps_roles = std::chrono::abs(in_roles.makespan - predicted.makespan) > predicted.makespan / kRoleResolution;
    if (keeps_roles) predicted = in_roles;
  }
  const Duration without_waits = predicted.makespan;
  if (plain.has_waits())
    if (const auto waiting = refined(keeps_roles, true);
        waiting.makespan - without_waits > (queue.has_deadline ? Duration() : without_waits / kWindowResolution))
      predicted = waiting;
  const auto bound = [&](bool waits) {
    return most_makespan(tasks, nodes, facts, !plan.empty(), !queue.follows.empty(), waits);
  };
  predicted.upper = bound(false);
  // The tighter bound stands if half of its margin covers all waits for orders.
  const Duration wait = std::max(plain.worst_wait(), predicted.makespan - without_waits);
  if (wait > Duration() && wait > (predicted.upper - without_waits) / 2) predicted.upper = bound(true);
  if (facts.limits.handling > Duration()) {
    PerformancePredicted handled = refined(keeps_roles, true, true);
    const Duration delay = std::max(Duration(), handled.makespan - predicted.makespan);
    if (predicted.upper > Duration()) handled.upper = std::max(predicted.upper, handled.makespan + delay);
    predicted = handled;
  }
  predicted.other_choices = facts.limits.any_worker;
  predicted.epoch = epoch;
  predicted.job = job;
  return predicted;
}

Duration time_behind(const TaskTotals& own, const TaskTotals& ahead, const std::vector<OrgNode>& nodes,
                     const PredictionFacts& facts) {
  const auto speed_at = [&](std::uint32_t kind) {  // of all workers for kNoSkill
    double speed = 0;
    for (const OrgNode& node : nodes) {
      if (kind < 32 ? !(node.skills >> kind & 1) : node.skills == 0) continue;
      const Workforce::Kind worker{0, node.skills, node.speed > 0 ? node.speed : facts.speed.flops, node.paces};
      speed += static_cast<double>(worker.speed_at(kind)) * node.cores;
    }
    return speed;
  };
  double longest = (own.bytes + ahead.bytes) * 8 / static_cast<double>(facts.bandwidth.bits_per_second);
  longest = std::max(longest, (own.bytes + ahead.bytes) / 1e6 * seconds(facts.limits.handling_per_mb));
  const Duration per_task = HandlingCosts(nodes, facts, false).per_task();
  longest = std::max(longest, seconds(per_task) * static_cast<double>(own.tasks + ahead.tasks));
  std::map<std::uint32_t, double> flops = own.flops;
  double all = 0;
  for (const TaskTotals* totals : {&own, &ahead})
    for (const auto& [kind, work] : totals->flops) {
      all += work;
      if (totals == &ahead && flops.contains(kind)) flops[kind] += work;
    }
  flops[kNoSkill] = all;
  for (const auto& [kind, work] : flops)
    if (const double speed = speed_at(kind); speed > 0) longest = std::max(longest, work / speed);
  return Duration(static_cast<std::int64_t>(std::min(longest * 1e9, 1e18)));
}

}  // namespace conclave
