// What the members of a hierarchy and the owners of jobs say to each other.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/codec.hpp"
#include "core/record.hpp"
#include "protocols/hierarchy/bulk.hpp"
#include "protocols/hierarchy/profile.hpp"
#include "protocols/hierarchy/task_graph.hpp"
#include "words/hierarchy/events.hpp"
#include "words/models/answer_events.hpp"

namespace conclave {

/// A task by name.
struct TaskName {
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  auto operator<=>(const TaskName&) const = default;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
  }
};

/// What a task's result is, so that anyone who knows the job can tell a true one.
constexpr std::uint64_t true_value(TaskName name) {
  return mix(mix(name.job) + name.task);
}

/// Owner to electors: a job to be done.
struct HierarchyJob : RecordOf<HierarchyJob> {
  static constexpr std::string_view kName = "hierarchy_job";
  std::uint64_t job = 0;
  std::vector<JobTask> tasks;
  /// The rest of its script (job_script.hpp), numbered on from `tasks`. It stands for what executions will bring about,
  /// so it is not among the fields and costs no bytes. Each has details.
  std::vector<JobTask> later{};
  std::optional<std::uint64_t> weight{};  ///< of its owner's fair share, in millionths
  std::optional<Time> deadline{};         ///< in true time, for schedulers; like `later`, it is not among the fields
  static void fields(auto& self, auto& field) {
    optional_part(field, "weight", self.weight);
    field("job", self.job);
    field("tasks", self.tasks);
  }
};
using HierarchyJobPtr = std::shared_ptr<const HierarchyJob>;

/// The part of a report that only a job with model calls has.
struct CallsReport {
  std::vector<std::uint32_t> skipped;  ///< attempts and reviews of the script that were not needed, ascending
  std::vector<TaskAnswer> answers;     ///< of the accepted attempts
  std::string failure;                 ///< why the first task failed; empty if none did
  static void fields(auto& self, auto& field) {
    field("skipped", self.skipped);
    field("answers", self.answers);
    field("failure", self.failure);
  }
};

/// Root to owner: how it ended.
struct HierarchyReport : RecordOf<HierarchyReport> {
  static constexpr std::string_view kName = "hierarchy_report";
  Epoch epoch;
  std::uint64_t job = 0;
  std::vector<std::uint32_t> failed;  ///< tasks, ascending
  std::uint64_t sum = 0;              ///< of the results of the others
  std::optional<CallsReport> calls{};
  /// Set if the job has no result: true if the root has refused it, and false if its owner has cancelled it.
  std::optional<bool> refused{};
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    optional_part(field, "refused", self.refused);
    field("failed", self.failed);
    optional_part(field, "calls", self.calls);
    field("sum", self.sum);
  }
};
using ReportPtr = std::shared_ptr<const HierarchyReport>;

/// Member to electors: what it can do.
struct HierarchyProfile : RecordOf<HierarchyProfile> {
  static constexpr std::string_view kName = "hierarchy_profile";
  std::vector<std::uint32_t> abilities;
  std::vector<std::uint32_t> capacity;
  std::uint32_t roles_max = 1;
  Machine machine;
  Time heard;  ///< when it last heard from a manager, so that the root can tell whether it was rightly missed
  /// With `worker_loss_limit`: when it restarted without its state, if it has had no place since.
  std::optional<Time> restarted{};
  static void fields(auto& self, auto& field) {
    optional_part(field, "restarted", self.restarted);
    field("abilities", self.abilities);
    field("capacity", self.capacity);
    field("roles_max", self.roles_max);
    field("machine", self.machine);
    field("heard", self.heard);
  }
};

/// A root has made an agent the manager at a position. Whoever is to obey it can check that.
struct Appointment : RecordOf<Appointment> {
  static constexpr std::string_view kName = "appointment";
  Epoch epoch;
  std::uint32_t position = 0;
  AgentId holder = kNobody;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("position", self.position);
    field("holder", self.holder);
    field("signature", self.signature);
  }
};
using AppointmentPtr = std::shared_ptr<const Appointment>;

/// One place of the tree.
struct OrgNode {
  std::uint32_t position = 0;
  AgentId holder = kNobody;
  std::uint32_t parent = 0;            ///< index in the list that holds the node; its own if it has none there
  std::uint32_t skills = 0;            ///< bit k: it works at tasks of kind k. Who has reports has none
  std::uint32_t ability = 0;           ///< to lead
  AppointmentPtr appointment{};        ///< of managers
  std::uint64_t speed = 0;             ///< operations a second that its machine gives it, as the root expects
  std::uint64_t link = 0;              ///< bits a second of its link; 0 if unknown
  std::vector<std::uint32_t> paces{};  ///< at each kind of task, in thousandths of who is able; all able if empty
  // Not among the fields. The root takes both from the profile, and managers get `cores` from HierarchyCores.
  std::uint32_t cores = 1;                ///< tasks that it runs at once, each at `speed`
  std::uint32_t machine = 0;              ///< see Machine::number
  std::optional<std::uint64_t> memory{};  ///< of a worker that has a limit, in bytes
  /// Of a worker that may switch roles: those that the root has assigned. `skills` then has all that it may take.
  std::optional<std::uint32_t> assigned{};
  static void fields(auto& self, auto& field) {
    field("position", self.position);
    field("holder", self.holder);
    field("parent", self.parent);
    field("skills", self.skills);
    optional_part(field, "assigned", self.assigned);
    field("ability", self.ability);
    field("appointment", self.appointment);
    field("speed", self.speed);
    field("link", self.link);
    field("paces", self.paces);
    optional_part(field, "memory", self.memory);
  }
};

/// Manager to report: you hold the first of these nodes, under me; the others are below you. Parents come first.
struct HierarchyCharter : RecordOf<HierarchyCharter> {
  static constexpr std::string_view kName = "hierarchy_charter";
  Epoch epoch;
  AppointmentPtr manager;  ///< of who sends this
  std::vector<OrgNode> nodes;
  std::vector<AgentId> peers;  ///< leaders of other teams, with whom work may be exchanged; ascending
  bool teams = false;          ///< there are such leaders: all work is shared out among them at once
  std::optional<Duration> gap{};  ///< The least time between two bundles, if the receiver is a manager that sends any.
  Meaning meaning() const {
    if (!manager || manager->position != 0) return {};
    return {MessageRole::new_view, "charter", epoch.term, epoch.revision};
  }
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("manager", self.manager);
    field("nodes", self.nodes);
    field("peers", self.peers);
    optional_part(field, "gap", self.gap);
    field("teams", self.teams);
  }
};

/// An envelope around a charter in which some worker uses several cores.
struct HierarchyCores : RecordOf<HierarchyCores> {
  static constexpr std::string_view kName = "hierarchy_cores";
  std::vector<std::uint32_t> cores;  ///< by node of the charter
  RecordPtr body;
  Meaning meaning() const { return body ? body->meaning() : Meaning(); }
  static void fields(auto& self, auto& field) {
    field("cores", self.cores);
    field("body", self.body);
  }
};

/// Report to manager: I have taken my place, and so have all below me.
struct HierarchyJoined : RecordOf<HierarchyJoined> {
  static constexpr std::string_view kName = "hierarchy_joined";
  Epoch epoch;
  std::uint32_t members = 0;   ///< itself among them
  std::vector<TaskName> held;  ///< tasks that are somewhere in its charge
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("members", self.members);
    field("held", self.held);
  }
};

/// Every so often, to those one works with: I am here.
struct HierarchyBeat : RecordOf<HierarchyBeat> {
  static constexpr std::string_view kName = "hierarchy_beat";
  Epoch epoch;
  Time sent;
  Time echo;                   ///< when the root that this elector follows said what it last heard of it
  AgentId under = kNobody;     ///< its manager, as it believes
  Duration lag{};              ///< how much too late it or somebody below it comes to its beats
  std::vector<TaskName> held;  ///< said to the manager only: tasks that are somewhere in its charge
  /// With `worker_loss_limit`: the tasks that a worker runs, unless these are the first that have reached it.
  std::optional<std::vector<TaskName>> running{};
  /// An elector without a place has no manager either, but the root's charters of that term have a higher slot.
  Meaning meaning() const {
    if (under != kNobody || epoch.term == 0) return {};
    return {MessageRole::none, "heartbeat", epoch.term};
  }
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("sent", self.sent);
    field("echo", self.echo);
    field("under", self.under);
    optional_part(field, "running", self.running);
    field("lag", self.lag);
    field("held", self.held);
  }
};

/// A worker that has `restarted` keeps its place, so such a loss only counts against its tasks.
enum class LossReason : std::uint8_t { silent, slow, lied, restarted };
template <>
struct Choices<LossReason> {
  static constexpr std::pair<LossReason, std::string_view> kNames[] = {{LossReason::silent, "silent"},
                                                                       {LossReason::slow, "slow"},
                                                                       {LossReason::lied, "lied"},
                                                                       {LossReason::restarted, "restarted"}};
};

/// The tasks that a worker was running when its manager lost it.
struct LostTasks {
  std::uint64_t incident = 0;  ///< The manager's number for that loss, which tells a repeated notice from a new one.
  std::vector<TaskName> names;
  static void fields(auto& self, auto& field) {
    field("incident", self.incident);
    field("names", self.names);
  }
};

/// Manager upwards, to the root: one of those who report to me is gone, or should go.
struct HierarchyLoss : RecordOf<HierarchyLoss> {
  static constexpr std::string_view kName = "hierarchy_loss";
  Epoch epoch;
  AgentId manager = kNobody;
  AgentId gone = kNobody;
  LossReason reason{};
  std::optional<LostTasks> running{};  ///< only with `worker_loss_limit`
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    optional_part(field, "running", self.running);
    field("manager", self.manager);
    field("gone", self.gone);
    field("reason", self.reason);
  }
};

/// Root to manager, with `worker_loss_limit`: your subordinate has registered again after it lost its state.
/// Under `elastic`, a worker says this of itself to the root, which returns it as a confirmation.
struct HierarchyRestart : RecordOf<HierarchyRestart> {
  static constexpr std::string_view kName = "hierarchy_restart";
  AgentId worker = kNobody;
  Time restarted;
  static void fields(auto& self, auto& field) {
    field("worker", self.worker);
    field("restarted", self.restarted);
  }
};

/// To one who believes to report to the sender: you do not.
struct HierarchyReleased : RecordOf<HierarchyReleased> {
  static constexpr std::string_view kName = "hierarchy_released";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// Root to the members whose profiles it lacks: send your profile again.
struct HierarchyRollCall : RecordOf<HierarchyRollCall> {
  static constexpr std::string_view kName = "hierarchy_roll_call";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// Root to a member that has returned right after it was suspected: could this manager reach you all the time?
struct HierarchyAlarmQuery : RecordOf<HierarchyAlarmQuery> {
  static constexpr std::string_view kName = "hierarchy_alarm_query";
  AgentId manager = kNobody;
  static void fields(auto& self, auto& field) { field("manager", self.manager); }
};

/// The answer, if it could: it released me although its heartbeats had arrived without interruption.
struct HierarchyFalseAlarm : RecordOf<HierarchyFalseAlarm> {
  static constexpr std::string_view kName = "hierarchy_false_alarm";
  AgentId manager = kNobody;
  Time heard;  ///< when the last message of that manager arrived
  static void fields(auto& self, auto& field) {
    field("manager", self.manager);
    field("heard", self.heard);
  }
};

/// Root to electors: the whole organisation, in case that one of them has to take over.
struct HierarchyConstitution : RecordOf<HierarchyConstitution> {
  static constexpr std::string_view kName = "hierarchy_constitution";
  Epoch epoch;
  std::uint32_t span = 0;  ///< most that may report to one: there may be room for those who come back
  bool teams = false;      ///< see HierarchyCharter
  std::vector<OrgNode> nodes;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("span", self.span);
    field("teams", self.teams);
    field("nodes", self.nodes);
  }
};

/// Root to electors: this job is over.
struct HierarchyClosed : RecordOf<HierarchyClosed> {
  static constexpr std::string_view kName = "hierarchy_closed";
  Epoch epoch;
  std::shared_ptr<const HierarchyReport> report;  ///< as its owner was told
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("report", self.report);
  }
};

/// Team leader to team leader: some of my workers have nothing to do.
struct HierarchySteal : RecordOf<HierarchySteal> {
  static constexpr std::string_view kName = "hierarchy_steal";
  Epoch epoch;
  std::uint32_t skills = 0;             ///< kinds of tasks that those work at, as bits
  std::vector<std::uint64_t> speeds{};  ///< of its workers together: of all, then of those for each kind of task
  std::uint32_t idle = 0;               ///< cores
  std::uint64_t idle_speed = 0;         ///< the mean of those cores
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("skills", self.skills);
    field("speeds", self.speeds);
    field("idle", self.idle);
    field("idle_speed", self.idle_speed);
  }
};

/// And the answer: I have nothing for you, apart from the loans that follow.
struct HierarchyNothing : RecordOf<HierarchyNothing> {
  static constexpr std::string_view kName = "hierarchy_nothing";
  Epoch epoch;
  std::uint32_t loans = 0;
  bool others_wait = false;  ///< tasks that do not suit the idle workers
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("loans", self.loans);
    field("others_wait", self.others_wait);
  }
};

/// Team leader to those that it had nothing for: tasks wait here now.
struct HierarchySpare : RecordOf<HierarchySpare> {
  static constexpr std::string_view kName = "hierarchy_spare";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// Manager to report, or lender to borrower: return up to `most` of these tasks untried, if they have not started.
struct HierarchyReclaim : RecordOf<HierarchyReclaim> {
  static constexpr std::string_view kName = "hierarchy_reclaim";
  Epoch epoch;
  std::vector<TaskName> names;  ///< ascending
  std::uint32_t most = 0;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("names", self.names);
    field("most", self.most);
  }
};

/// Manager to report, or lender to borrower: drop these tasks.
struct HierarchyRecall : RecordOf<HierarchyRecall> {
  static constexpr std::string_view kName = "hierarchy_recall";
  Epoch epoch;
  std::vector<TaskName> names;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("names", self.names);
  }
};

/// Who may do a task: one who holds its role, or, as a fallback where nobody does, any worker, or the lowest manager.
enum class OrderKind : std::uint8_t { by_role, by_anyone, by_manager };
template <>
struct Choices<OrderKind> {
  static constexpr std::pair<OrderKind, std::string_view> kNames[] = {
      {OrderKind::by_role, "by_role"}, {OrderKind::by_anyone, "by_anyone"}, {OrderKind::by_manager, "by_manager"}};
};

/// A task's position in the root's schedule of all open jobs.
struct OrderPosition {
  std::uint64_t turn = 0;           ///< among tasks of one priority, lower turns go first, whatever their urgency
  std::uint32_t follows = kNoTask;  ///< the task of its job that is planned to start before it on its worker
  bool operator==(const OrderPosition&) const = default;
  static void fields(auto& self, auto& field) {
    field("turn", self.turn);
    field("follows", self.follows);
  }
};

/// How much of the order of work the user has chosen, with `job_order` or with a scheduler's priorities.
enum class StatedOrder : std::uint8_t { none, of_jobs, of_tasks };

/// Manager to report: have this done.
struct HierarchyDelegate : RecordOf<HierarchyDelegate> {
  static constexpr std::string_view kName = "hierarchy_delegate";
  Epoch epoch;
  TaskName name;
  JobTask task;
  std::uint64_t urgency = 0;  ///< what has most goes first
  std::uint64_t oldest = 0;   ///< jobs before this one are over: nobody will ask for their results again
  OrderKind kind{};
  AgentId only = kNobody;  ///< who should do it, if that is planned
  std::vector<Filler> input;
  std::optional<OrderPosition> position{};  ///< empty if it is the default
  /// Follows from the group's options, which every member knows, so it is not among the fields.
  StatedOrder stated_order{};
  bool binding_plan = false;  ///< `only` comes from a schedule that is not optional; likewise not among the fields
  /// Set once the task has lost a worker. It then goes to an elector only if no other worker can run it.
  std::optional<bool> avoids_electors{};
  std::uint64_t turn() const { return position ? position->turn : 0; }
  TaskName follows() const { return {name.job, position ? position->follows : kNoTask}; }
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("what", self.name);
    field("task", self.task);
    optional_part(field, "position", self.position);
    field("urgency", self.urgency);
    field("oldest", self.oldest);
    optional_part(field, "avoids_electors", self.avoids_electors);
    field("kind", self.kind);
    field("only", self.only);
    field("input", self.input);
  }
};
using OrderPtr = std::shared_ptr<const HierarchyDelegate>;

/// Report to manager: it is done, or cannot be.
struct HierarchyResult : RecordOf<HierarchyResult> {
  static constexpr std::string_view kName = "hierarchy_result";
  Epoch epoch;
  TaskName name;
  bool completed = false;
  bool tried = true;        ///< otherwise those in charge give it back as it was
  bool called_off = false;  ///< another was sooner: this only says how much work it would have been
  AgentId worker = kNobody;
  std::uint64_t value = 0;
  Duration elapsed{};       ///< that the worker has computed for
  std::uint64_t flops = 0;  ///< that it took: more than the task has if it lacks ability, whatever its machine is
  std::vector<Filler> output;
  Signature signature;  ///< of the worker, so that nobody on the way can change what it says; none of what is not done
  std::optional<CallsResult> calls{};
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("what", self.name);
    field("completed", self.completed);
    field("tried", self.tried);
    field("called_off", self.called_off);
    field("worker", self.worker);
    field("value", self.value);
    field("elapsed", self.elapsed);
    field("flops", self.flops);
    optional_part(field, "calls", self.calls);
    field("output", self.output);
    field("signature", self.signature);
  }
};
using ResultPtr = std::shared_ptr<const HierarchyResult>;

/// Report to manager: it is done, and its result is on its way, which takes a while.
struct HierarchyFinished : RecordOf<HierarchyFinished> {
  static constexpr std::string_view kName = "hierarchy_finished";
  Epoch epoch;
  TaskName name;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("what", self.name);
  }
};

}  // namespace conclave
