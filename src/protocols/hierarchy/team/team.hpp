// What a manager knows of those who report to it: how many work below each of them and at what, what each has been
// given, what waits. The most urgent task goes first, to where it is done soonest (workforce.hpp): data count that must
// go there first, and what the workers there have to do already. No report has more than `window` tasks for each of its
// workers, so that what waits can still go elsewhere; a task waits for a fast worker that has its fill rather than
// going to a slow one that would be done much later.
//
// A task's priority comes first, then the turn of its job, then its urgency. Tasks of lower priorities do not count
// against its window, because it overtakes them at the worker.
//
// A task that waits below can move until it starts: if a worker stays idle, the manager reclaims tasks from a branch
// that has more of them than workers.
//
// What is late, and what another would have done much sooner, is given out a second time when nothing waits; the first
// result counts. What is done is not late, however long its result travels.
//
// Team keeps the subordinates and chooses workers. Its parts in detail/ own the rest:
//
//   TaskQueue            the waiting tasks and their order
//   BranchAssignments    the tasks of one subordinate, and the cores that they need
//   WorkerLoads          the tasks that each worker is expected to have
//   SpeedEstimates       the corrections of the workers' declared speeds
//   PlanningBudget       how far a pass of dispatching plans ahead
//   DeadlineModel        the estimates from which deadlines follow
//   OrderSender          when orders leave, and which data go with them
//   RunningTasks         which of its tasks a worker is running
//   WorkerPool           which workers are off, starting or ready
//   BatchIndex           which workers of a batch system have room, or have changed
//   ResourceIndex        at which of them a task fits now, or will fit first
//
// Its methods are in these files:
//
//   team.cpp             who is in the team, and which tasks enter and leave the queue
//   team_dispatch.cpp    who gets which task
//   team_batch.cpp       the same under `scheduler: backfill` and `elastic`
//   team_pool.cpp        which workers are on under `elastic`
//   team_roles.cpp       workers that may switch roles
//   team_transfers.cpp   ended transfers, lost orders and restarts
//   team_balance.cpp     tasks that move to idle workers
//   team_results.cpp     results and recalls
//   team_deadlines.cpp   overdue tasks, and which of them are offences
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "core/containers/agent_map.hpp"
#include "core/protocol.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/batch_index.hpp"
#include "protocols/hierarchy/team/detail/branch_assignments.hpp"
#include "protocols/hierarchy/team/detail/deadline_model.hpp"
#include "protocols/hierarchy/team/detail/order_sender.hpp"
#include "protocols/hierarchy/team/detail/planning_budget.hpp"
#include "protocols/hierarchy/team/detail/reservation.hpp"
#include "protocols/hierarchy/team/detail/resource_index.hpp"
#include "protocols/hierarchy/team/detail/running_tasks.hpp"
#include "protocols/hierarchy/team/detail/speed_estimates.hpp"
#include "protocols/hierarchy/team/detail/task_assignment.hpp"
#include "protocols/hierarchy/team/detail/task_queue.hpp"
#include "protocols/hierarchy/team/detail/worker_loads.hpp"
#include "protocols/hierarchy/team/detail/worker_pool.hpp"
#include "protocols/hierarchy/team/pending_orders.hpp"
#include "protocols/hierarchy/team/workforce.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

class BranchSilence;
class ExpectedRoles;
struct HierarchyLoad;

class Team {
 public:
  struct Rules {
    std::uint32_t window = 2;
    Duration latency{};  ///< of a message to a report
    Bandwidth bandwidth{1'000'000'000};
    bool recalls = true;             ///< those who have what another has done are told to drop it
    bool direct_data = false;        ///< workers fetch large inputs themselves
    Scheduler* scheduler = nullptr;  ///< borrowed; asked for each task that has no planned worker, if set
    std::uint32_t own_cores = 1;     ///< of the manager, for tasks that fit none of its workers
    std::optional<std::uint64_t> own_memory{};
    bool rebalance = true;  ///< otherwise every task is pinned
    std::optional<Duration> speculate_after{};
    AgentRange electors{};
    const NetworkEstimate* network = nullptr;  ///< It is borrowed. Without it, all latencies are equal.
    /// The times of tasks correct their workers' speeds, which later return to the declared ones. It is false if the
    /// workers sell their tasks, and then no speed is corrected.
    bool restores_speeds = true;
    /// The speed of the slowest agent to which the workers sell their tasks, or 0. Offences allow for its time.
    std::uint64_t slowest_contractor = 0;
    /// EASY backfilling. It requires a window of 1, and that all subordinates are workers.
    bool backfills = false;
    /// Workers are started and stopped on demand. It requires the same.
    std::optional<ElasticSection> elastic{};
  };
  /// `transfer` names the transfers of its orders.
  Team(const Rules& rules, std::uint32_t transfer)
      : Team(rules, OrderSender({rules.latency, rules.bandwidth, rules.direct_data, transfer})) {}
  void set_window(std::uint32_t window);
  /// It has no reports and no tasks any more. Transfers may still be under way: their numbers go on.
  void disband();

  /// The reports are those below the first of these nodes. What reports that are gone had been given waits again.
  /// Those of `kept` stand as they did; the others have to join anew.
  void reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept);
  bool has(AgentId report) const { return reports_.contains(report); }
  bool empty() const { return reports_.empty(); }
  /// Ascending.
  std::vector<AgentId> reports() const;

  /// The report has taken its place; it has these tasks. True if others that it had been given wait again.
  bool note_joined(const View& view, AgentId report, std::uint32_t members, const std::vector<TaskName>& held);
  /// It has these tasks. Those that it has by the order of a manager before this one are in this one's charge now.
  void note_held(AgentId report, const std::vector<TaskName>& held);
  bool joined(AgentId report) const;
  bool all_joined() const;
  bool all_joined(const std::function<bool(AgentId)>& except) const;
  /// Of this manager and of all below it that have joined.
  std::uint32_t members() const;

  void enqueue(const OrderPtr& ready);
  /// Whether a worker below has the role, the cores, the memory and the entry in the table of times for the task.
  bool has_worker_for(const HierarchyDelegate& order) const { return workforce_.anybody_can(work_of(order)); }
  /// True if a worker below would end the task clearly sooner than after `left`, by the rule for speculative copies.
  bool would_end_sooner(const View& view, const HierarchyDelegate& order, Duration left);
  /// Whether the manager itself has the cores, the memory and the entry in the table of times.
  bool manager_fits(AgentId self, const HierarchyDelegate& order) const {
    return details_of(order.task).fits(self, rules_.own_cores, rules_.own_memory);
  }
  /// Tasks that were enqueued after a report had joined with them count as given to that report. Those that a report
  /// has completed already go to it again, so that it repeats the result instead of the work.
  void adopt_inherited(const View& view);
  /// Gives out what can be given out. Returns what the manager has to do itself.
  std::vector<OrderPtr> dispatch(const View& view, Epoch epoch, Outbox& out);
  /// Gives to those with little to do what others are late with, if nothing waits.
  void dispatch_again(const View& view, Epoch epoch, Outbox& out);
  /// A report says that a task is done and its result on its way. False if that was known, or is not the report's task.
  bool note_finished(AgentId report, TaskName name);
  /// A report says that a task has ended. False if that is news of yesterday: another has done it.
  bool settle(const View& view, AgentId report, const HierarchyResult& result, Outbox& out);
  /// Drops a task, here and below.
  void recall(const View& view, TaskName name, Outbox& out, Epoch epoch = {});
  /// Call after note_held(). Recalls tasks that the report has without an order of this manager, once several of its
  /// heartbeats in a row have listed them although they were `obsolete`.
  void recall_obsolete(AgentId report, const std::function<bool(TaskName)>& obsolete, Epoch epoch, Outbox& out);
  /// A transfer of an order has ended; others may leave.
  void arrived(const View& view, const WorkFinished& transfer, Epoch epoch, Outbox& out);
  /// Transfers have ended with the host, and so have pauses.
  void restart(const View& view, Outbox& out);

  /// Takes a subordinate's heartbeat, for the next two functions. All three require has().
  void note_running(Time now, AgentId worker, const HierarchyBeat& beat) {
    reports_.at(worker).running.note_heartbeat(now, beat);
  }
  Time last_heartbeat(AgentId worker) const { return reports_.at(worker).running.heard(); }
  /// The tasks that a worker is running, among those that it was given by `given_by`. None for a manager.
  std::vector<TaskName> running_tasks(AgentId worker, Time given_by) const;
  /// At the root: the task has lost a worker, and may have crashed it. Until its job ends, it goes to an elector only
  /// if no other worker can run it, because the root needs a majority of the electors.
  void keep_from_electors(TaskName name);
  /// Takes back all that a report has been given: it waits again, but for `incident` to be over.
  std::vector<TaskName> take_back(const View& view, AgentId report, std::uint64_t incident);
  void end_pause(std::uint64_t incident);
  /// Nothing more is given to it until it joins again.
  void exclude(AgentId report);
  /// Sends again what it was given before `before` and does not hold: messages were lost.
  void replace_lost(const View& view, AgentId report, const std::vector<TaskName>& held, Time before, Epoch epoch,
                    Outbox& out);
  /// What it has worked at for too long: for more than `most`, and for much more than the work should take. It waits
  /// for others now, and is not given to it again.
  std::vector<TaskName> take_overdue(const View& view, AgentId report, Duration most);
  /// Recalls the overdue tasks that no estimate can excuse any more. `levels` is the depth of the report's branch.
  std::vector<TaskName> take_offences(const View& view, AgentId report, Duration most, std::uint32_t levels,
                                      Epoch epoch, Outbox& out);
  /// At each heartbeat: if the report has not answered for too long (branch_silence.hpp), returns one of its tasks.
  std::optional<TaskName> check_silence(const View& view, AgentId report, Duration most, std::uint32_t levels);
  void note_answer(AgentId report);
  /// The time after which a task is overdue at another team, whose workers have this speed. At least `least`.
  Duration loan_allowance(const HierarchyDelegate& order, std::uint64_t speed, Duration least) const;
  /// For deadlines: a heartbeat of the report lists these tasks, ascending.
  void note_backlog(const View& view, AgentId report, const std::vector<TaskName>& held);
  /// At most `most` of the most urgent waiting tasks of these kinds, given as bits; they are gone from here.
  std::vector<OrderPtr> take_kinds(std::uint32_t kinds, std::size_t most);
  /// Idle workers, and nothing that waits.
  bool hungry() const { return queue_.empty() && given_ < workers_; }
  /// What waits for a role that nobody below holds any more; it is gone from here.
  std::vector<OrderPtr> take_hopeless();
  /// A task that waits here is done already.
  void withdraw(TaskName name);
  /// Waiting, given out, or taken over with those who have them; ascending.
  std::vector<TaskName> held() const;
  struct Progress {
    AgentId worker = kNobody;
    Duration left{};        ///< summed over the cores that the task reserves
    double share_left = 1;  ///< of its work
  };
  /// The estimated progress of the tasks that are given out.
  std::map<TaskName, Progress> progress(Time now) const;
  /// By worker: tasks that have waited for one before, since the organisation last changed. What waits for data does
  /// not count.
  const std::map<AgentId, std::uint32_t>& queued() const { return queued_; }
  /// True if a task with a large input is open in the worker's branch, although one that was given no earlier has
  /// ended, and if its input may still travel to a member that seems idle.
  bool has_overtaken_transfer(Time now, AgentId worker) const;
  /// Kinds of tasks that those below work at, as bits.
  std::uint32_t skills() const;
  /// All that waits, or the less urgent half of what others with such skills can do and may have; it is gone from here.
  std::vector<OrderPtr> give_away_all();
  std::vector<OrderPtr> give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go);
  /// No more than this share of the tasks of each kind, rounded.
  std::vector<OrderPtr> give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go,
                                       const std::function<double(std::uint32_t)>& share_of_kind);
  /// Forgets a job.
  void forget(const View& view, std::uint64_t job);
  /// Drops the tasks of a job, here and below.
  void recall_job(const View& view, std::uint64_t job, Epoch epoch, Outbox& out);
  /// True once after dispatch() has met a task for which it has no worker.
  bool take_stranded() { return std::exchange(stranded_, false); }

  // team_pool.cpp
  /// Another term begins, whose root decides anew which workers are on.
  void forget_pool();
  /// Takes the pool's timers. The caller must dispatch afterwards.
  void on_pool_timer(const View& view, TimerKey key, Epoch epoch, Outbox& out);
  /// The time until each worker can be ready. Empty without `elastic`.
  std::map<AgentId, Duration> start_up_waits(Time now) const;

  // team_balance.cpp
  using OrderFilter = std::function<bool(const HierarchyDelegate&)>;
  struct IdleCores {
    std::uint32_t skills = 0;  ///< as bits
    std::uint32_t cores = 0;
    std::uint64_t speed = 0;  ///< their mean
  };
  /// Of the workers that report to this manager directly.
  IdleCores idle_cores() const;
  bool has_queue() const { return !queue_.empty(); }
  /// True if a task waits here, or in a branch that has more tasks than workers for them.
  bool has_waiting() const;
  /// True if the task must not move for the sake of an idle worker, as long as the organisation stays the same.
  bool is_pinned(const HierarchyDelegate& order) const;
  /// Whether a team with these skills may be lent the task.
  static bool can_lend(const HierarchyDelegate& order, std::uint32_t skills);
  /// At most `most` of the least urgent tasks in the queue; they are gone from here.
  std::vector<OrderPtr> take_waiting(const OrderFilter& wanted, std::size_t most);
  /// At each heartbeat: lets corrected speeds expire, and reclaims waiting tasks for the workers that were idle at the
  /// last one too.
  void balance(const View& view, Epoch epoch, Outbox& out);
  /// Passes a superior's request on to the reports. Returns for how many tasks it has asked.
  std::uint32_t forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out);
  /// Reclaims tasks for a peer's idle workers, if these would end them no later. Returns for how many it has asked.
  std::uint32_t reclaim_for(const View& view, AgentId peer, const HierarchySteal& steal, const OrderFilter& wanted,
                            std::uint32_t most, Outbox& out);
  struct Returned {
    bool handled = false;  ///< otherwise the task goes back to whoever gave it to this manager
    OrderPtr loan{};       ///< for `peer`; it is gone from here
    AgentId peer = kNobody;
  };
  /// True if the report has returned this task before and was given it again. A further return may then be a copy of
  /// the first, while the report still has the task.
  bool has_returned(AgentId report, TaskName name) const;
  /// A report returns a task untried.
  Returned note_returned(const View& view, AgentId report, TaskName name);
  /// Whether a worker below could start the task at once.
  bool has_idle_core_for(const HierarchyDelegate& order) const;
  /// A report states its true load (load.hpp). True if that changes what this manager knows.
  bool note_load(AgentId report, const HierarchyLoad& load);
  /// Adds the tasks that wait here, and the load of each report.
  void add_load(HierarchyLoad& load) const;
  /// True if that load may differ from the tasks that this manager was given.
  bool hides_load() const;

 private:
  Team(const Rules& rules, OrderSender sender)
      : rules_(rules), sender_(std::move(sender)), deadlines_(rules.bandwidth) {
    forget_pool();
  }

  /// The part of a Report that lasts while the subordinate stays.
  struct SubordinateRecord {
    std::set<TaskName> missed;               ///< that it has kept too long
    std::shared_ptr<BranchSilence> silence;  ///< see silence_of()
    TaskAssignments overdue;                 ///< that it still has, although they wait for others or are done
    BranchAssignments given;
  };
  /// The part that lasts while its branch is unchanged.
  struct BranchHistory {
    RunningTasks running;
    std::set<TaskName> recalled;      ///< that it has been told to drop, and may still list
    std::vector<TaskName> inherited;  ///< that it has by the order of somebody else
    Time other_work_seen{};           ///< when it last had a task that is not given, overdue or recalled
    std::uint32_t members_joined = 0;
    bool joined = false;
  };
  /// Its own fields begin anew at each reorganisation.
  struct Report : SubordinateRecord, BranchHistory {
    // Every heartbeat reads these, so they are adjacent.
    AgentId agent = kNobody;
    bool is_off = false;             ///< or still starting, under `elastic`
    bool several_roles = false;      ///< of one of its workers
    std::uint32_t members = 0;       ///< below it and itself, as planned
    std::uint32_t workers = 0;       ///< likewise
    std::uint32_t idle_beats = 0;    ///< heartbeats in a row at which it had an idle worker
    std::uint32_t load_age = 0;      ///< heartbeats since it has stated its load
    double speed_ratio = 1;          ///< of its fastest worker to its slowest
    std::vector<TaskName> borrowed;  ///< that it has, although this manager has given them to another report
    std::int64_t hidden_cores = 0;   ///< by which its load exceeds what it was given (load.hpp)
    std::vector<std::int64_t> hidden_by_kind;
    std::vector<std::uint32_t> by_kind;  ///< workers for each kind of task

    std::uint64_t memory = 0;                    ///< of its workers, in bytes; UINT64_MAX if one has no limit
    std::uint64_t link = 0;                      ///< bits a second; 0 if unknown
    std::set<TaskName> returned;                 ///< on request, since it last had no task
    std::map<TaskName, std::uint32_t> obsolete;  ///< of `inherited`: heartbeats that have listed them since
    Time newest_settled{};                       ///< the latest `since` of the tasks that it has reported

    DeadlineModel::Branch branch() const { return {.is_team = members > 1, .speed_ratio = speed_ratio}; }
    bool hides_load() const { return hidden_cores != 0 || !hidden_by_kind.empty(); }
    std::int64_t free_cores() const {
      return std::int64_t{workers} - static_cast<std::int64_t>(given.cores()) - hidden_cores;
    }
    std::int64_t free_cores(std::uint32_t kind) const {
      const std::int64_t hidden = kind < hidden_by_kind.size() ? hidden_by_kind[kind] : 0;
      return std::int64_t{count_at(by_kind, kind)} - static_cast<std::int64_t>(given.cores_of_kind(kind)) - hidden;
    }
    bool accepts_tasks() const { return joined && !is_off && overdue.size() < std::max(1u, workers); }
    bool accepts(TaskName name) const { return accepts_tasks() && !missed.contains(name); }
  };

  static constexpr std::uint32_t kKinds = 32;
  /// By kind of task: a count. Most have few kinds, and a team may have thousands of reports.
  static std::uint32_t count_at(const std::vector<std::uint32_t>& counts, std::uint32_t kind) {
    return kind < counts.size() ? counts[kind] : 0;
  }
  static std::uint32_t& counted(std::vector<std::uint32_t>& counts, std::uint32_t kind) {
    if (kind >= counts.size()) counts.resize(kind + 1);
    return counts[kind];
  }

  static std::uint32_t priority_of(const HierarchyDelegate& order) { return details_of(order.task).priority; }
  /// True if one free core is not enough for the task, so that smaller tasks could keep it waiting for ever.
  static bool is_wide(const HierarchyDelegate& order) {
    return details_of(order.task).cores > 1 || details_of(order.task).memory > 0;
  }
  /// Returns these orders, which have left the queue, and ends this manager's charge of them.
  std::vector<OrderPtr> give_up(std::vector<OrderPtr> orders);
  bool full() const { return given_ >= std::size_t{rules_.window} * workers_; }

  bool has_room(const Report& report, const HierarchyDelegate& order) const;
  bool anybody_has_room(const HierarchyDelegate& order);
  bool anybody_accepts(const HierarchyDelegate& order) const;
  bool plans_further(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best,
                     std::size_t bookings);
  Workforce::Choice or_holder(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best);
  bool give_in_role(const View& view, TaskQueue::Position next, AgentId worker);
  Workforce::Choice soonest_overtaking(const View& view, const HierarchyDelegate& order);
  Workforce::Work work_of(const HierarchyDelegate& order) const;
  /// True if a manager has no free choice of the task's worker.
  static bool is_restricted(const HierarchyDelegate& order) {
    return details_of(order.task).restricted() || order.avoids_electors.has_value();
  }
  /// Who would have it done soonest, except for those below `but`; if asked for, of those who may be given it now.
  Workforce::Choice soonest(const View& view, const HierarchyDelegate& order, AgentId but, bool now);
  Workforce::Choice ask_scheduler(const View& view, const HierarchyDelegate& order);
  Workforce::Choice choose(const View& view, const HierarchyDelegate& order);
  bool has_room_for(const Workforce::Choice& choice, const HierarchyDelegate& order) const;
  Workforce::Choice or_now(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best);
  bool follows_plan(const HierarchyDelegate& order) const;
  void give(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice);
  void send_waiting(const View& view, Epoch epoch, Outbox& out);
  OrderSender::Subordinate receiver(AgentId agent);
  /// The report has it no more.
  TaskAssignments::iterator take(const View& view, Report& report, TaskAssignments::iterator given);
  /// It waits for another, unless somebody has done it or is at it.
  void wait_again(const TaskAssignment& given);
  void learn(Time now, AgentId worker, const HierarchyDelegate& order, Duration taken, bool is_measured);
  void call_off_copies(const View& view, TaskName name, Epoch epoch, Outbox& out);
  bool waits_at_worker(const Report& report, const TaskAssignment& given) const;
  bool forgive(TaskName name);
  /// Null without deadlines.
  BranchSilence* silence_of(Report& report) const;
  void note_branches(const std::vector<OrgNode>& nodes, const std::vector<AgentId>& branch);
  void adopt(const View& view, AgentId agent, const OrderPtr& order);
  static Duration work_around(const Report& report, const TaskAssignment& given);
  Duration at_slowest_contractor(AgentId worker, Duration expected) const;
  std::size_t overdue_copies(const HierarchyDelegate& order) const;
  Time sizes_known_until(const View& view) const;
  Workforce::Choice soonest_in(const View& view, const HierarchyDelegate& order,
                               const std::vector<std::uint32_t>& branches) const;

  // team_batch.cpp
  struct Reserved {
    AgentId worker;
    Reservation slot;
  };
  static WorkerResources needs_of(const HierarchyDelegate& order);
  static WorkerResources free_resources(const Report& worker);
  static std::optional<Reservation> reservation_at(const Report& worker, const WorkerResources& needs, Time now);
  bool is_eligible(const Report& worker, const HierarchyDelegate& order) const;
  bool stands_for_class(const HierarchyDelegate& order) const;
  bool is_batch_system() const { return rules_.backfills || pool_.has_value(); }
  /// Call this for any change of a report's tasks, its hidden load, or whether it has joined.
  void note_change(AgentId report) {
    if (is_batch_system()) batch_index_.note_change(report);
  }
  void note_change_of_all();
  void file_worker(AgentId worker);
  bool has_open_worker_with(const WorkerResources& needs) const;
  Workforce::Choice first_fit(const View& view, const HierarchyDelegate& order,
                              const std::optional<Reserved>& reserved) const;
  Workforce::Choice choose_now(const View& view, const HierarchyDelegate& order,
                               const std::optional<Reserved>& reserved);
  std::optional<Reserved> reserve(Time now, const HierarchyDelegate& order);
  bool falls_to_manager(AgentId self, const HierarchyDelegate& order) const;
  std::vector<OrderPtr> dispatch_batch(const View& view, Epoch epoch, Outbox& out);

  // team_pool.cpp
  static bool has_tasks(const Report& worker);
  bool is_permanent(AgentId worker) const;
  void update_pool(const WorkerPool::Step& step);
  std::set<AgentId> start_workers(const WorkerPool::Step& step);
  void resize_pool(const WorkerPool::Step& step);

  using AssignmentFilter = std::function<bool(const TaskAssignment&)>;
  /// Where the tasks of one class could start at once.
  struct Opening {
    AgentId worker = kNobody;  ///< the best one
    std::int64_t cores = 0;
  };
  /// The cores that are free for such a task; negative if that many wait.
  static std::int64_t free_cores(const Report& report, const HierarchyDelegate& order);
  static bool has_idle_worker(const Report& report);
  static bool has_excess(const Report& report);
  bool ends_no_later(const View& view, const TaskAssignment& given, Time done) const;
  Opening opening_for(const View& view, const HierarchyDelegate& order, std::uint32_t idle_beats) const;
  std::uint32_t reclaim(AgentId claimant, const AssignmentFilter& wanted, const AssignmentFilter& take_place,
                        Epoch epoch, Outbox& out);
  std::vector<TaskAssignment*> tasks_in(Report& report);
  Workforce::Choice or_idle(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) const;

  Rules rules_;
  OrderSender sender_;
  AgentMap<Report> reports_;
  Workforce workforce_;
  std::shared_ptr<ExpectedRoles> expected_roles_;  ///< null unless a worker may switch roles
  AgentId last_with_room_ = kNobody;               ///< the report that anybody_has_room() asks first
  WorkerLoads loads_;
  SpeedEstimates speeds_;
  TaskQueue queue_;
  PlanningBudget budget_;
  std::optional<WorkerPool> pool_;         ///< empty without `elastic`
  BatchIndex batch_index_;                 ///< empty unless is_batch_system()
  ResourceIndex resource_index_;           ///< likewise
  bool has_taken_over_pool_ = false;       ///< this root has dispatched to its workers
  std::set<TaskName> held_;                ///< waiting or given out, and not done
  std::set<TaskName> doubled_;             ///< of them, those that two reports have
  std::set<TaskName> kept_from_electors_;  ///< See keep_from_electors().
  std::map<AgentId, Time> finished_;       ///< by worker: when it was last heard to have done a task
  std::map<AgentId, std::uint32_t> queued_;
  std::map<TaskName, AgentId> brought_;                  ///< by a report when it joined, and not enqueued yet
  std::vector<std::pair<AgentId, OrderPtr>> adoptable_;  ///< of those, the ones that have been enqueued since
  DeadlineModel deadlines_;
  bool checks_silence_ = false;                 ///< check_silence() has been called
  std::uint32_t lowest_priority_ = UINT32_MAX;  ///< of all that has ever been given out
  std::uint32_t highest_priority_ = 0;          ///< likewise
  bool stranded_ = false;
  bool plans_outdated_ = false;  ///< the team has changed since tasks in the queue were planned
  bool reclaimed_ = false;       ///< at the last heartbeat
  Time balanced_at_;             ///< the last heartbeat
  std::size_t given_ = 0;
  std::size_t workers_ = 0;
};

}  // namespace conclave
