// The events that hierarchies emit, and that their checkers and their outcome read.
//
// Quantities are integers: suitability, criticality and shares in thousandths, work in floating-point operations, time
// in nanoseconds. So these values do not depend on floating-point rounding.
//
// `role_assigned` has the root's figures at that time. Unlike that of the outcome, its `expected` leaves out the host.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "words/hierarchy/epoch.hpp"
#include "words/hierarchy/job_events.hpp"

namespace conclave {

/// An agent declares its abilities, truthfully or not. The first ability is leadership.
struct ProfileDeclared : RecordOf<ProfileDeclared> {
  static constexpr std::string_view kName = "profile_declared";
  /// The ability for each skill, from 0 to 100.
  std::vector<std::uint32_t> abilities;
  /// The capacity for each resource.
  std::vector<std::uint32_t> capacity;
  std::uint32_t roles_max = 1;
  static void fields(auto& self, auto& field) {
    field("abilities", self.abilities);
    field("capacity", self.capacity);
    field("roles_max", self.roles_max);
  }
};

/// A root has analysed a job's task graph before planning it.
struct TaskAnalysed : RecordOf<TaskAnalysed> {
  static constexpr std::string_view kName = "task_analysed";
  std::uint64_t job = 0;
  std::uint64_t tasks = 0;
  std::uint64_t edges = 0;
  std::uint64_t work_flops = 0;  ///< T1: the work of all tasks
  std::uint64_t span_flops = 0;  ///< T∞: the work on the critical path
  std::uint64_t width = 0;       ///< the largest number of tasks at one depth
  std::uint64_t cut_bytes = 0;   ///< the data on all edges, which cross the network if no two tasks share a worker
  /// The sum of the tasks' costs of failure.
  std::uint64_t failure_cost = 0;
  /// The mean uncertainty of the tasks' estimates, weighted by their work, in thousandths.
  std::uint64_t uncertainty = 0;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("tasks", self.tasks);
    field("edges", self.edges);
    field("work_flops", self.work_flops);
    field("span_flops", self.span_flops);
    field("width", self.width);
    field("cut_bytes", self.cut_bytes);
    field("failure_cost", self.failure_cost);
    field("uncertainty", self.uncertainty);
  }
};

/// A root has designed the shape of its organisation.
struct StructureDesigned : RecordOf<StructureDesigned> {
  static constexpr std::string_view kName = "structure_designed";
  Epoch epoch;
  /// The shape: `flat`, `tree`, `deep`, `teams`, `hybrid` or `heft`.
  std::string structure;
  std::uint32_t members = 0;
  /// The number of managers, including the root.
  std::uint32_t managers = 0;
  /// The number of levels below the root.
  std::uint32_t levels = 0;
  std::uint32_t span = 0;  ///< the largest number of subordinates of one manager
  std::string reason;
  /// A structure that is predicted to take at least 20% less time, with both makespans. Empty if there is none.
  std::string quicker;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("structure", self.structure);
    field("members", self.members);
    field("managers", self.managers);
    field("levels", self.levels);
    field("span", self.span);
    field("reason", self.reason);
    field("quicker", self.quicker);
  }
};

/// A skill in which an agent falls short of its role. Its work takes longer by the factor `needs` / `has`.
struct Adaptation {
  std::uint32_t skill = 0;
  std::uint32_t has = 0;
  std::uint32_t needs = 0;
  static void fields(auto& self, auto& field) {
    field("skill", self.skill);
    field("has", self.has);
    field("needs", self.needs);
  }
};

/// A root has given a role to an agent.
struct RoleAssigned : RecordOf<RoleAssigned> {
  static constexpr std::string_view kName = "role_assigned";
  static constexpr bool kDecision = true;
  Epoch epoch;
  /// The holder's position in the tree.
  std::uint32_t position = 0;
  std::string role;
  AgentId holder = kNobody;
  /// The holder's ability in thousandths of what the role needs, and at most 1000.
  std::uint32_t suitability = 0;
  /// The root's confidence in the declared ability, in thousandths. It grows with the observed tasks.
  std::uint32_t confidence = 0;
  /// The holder's expected pace at the role, in thousandths of a fully able agent's.
  std::uint32_t expected = 0;
  std::vector<std::uint32_t> demand;
  std::vector<Adaptation> adaptations;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("position", self.position);
    field("role", self.role);
    field("holder", self.holder);
    field("suitability", self.suitability);
    field("confidence", self.confidence);
    field("expected", self.expected);
    field("demand", self.demand);
    field("adaptations", self.adaptations);
  }
};

/// A role that nobody can take, and what is done instead.
struct RoleUnassigned : RecordOf<RoleUnassigned> {
  static constexpr std::string_view kName = "role_unassigned";
  static constexpr bool kDecision = true;
  Epoch epoch;
  std::string role;
  std::uint32_t count = 0;
  std::uint32_t criticality = 0;
  std::string reason;
  std::string fallback;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("role", self.role);
    field("count", self.count);
    field("criticality", self.criticality);
    field("reason", self.reason);
    field("fallback", self.fallback);
  }
};

/// A member without the required ability executes a task of a vacant role.
struct FallbackExecuted : RecordOf<FallbackExecuted> {
  static constexpr std::string_view kName = "fallback_executed";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  std::string fallback;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
    field("fallback", self.fallback);
  }
};

/// An assignment of roles to agents together with the problem that it solves and, if it claims to be optimal, the dual
/// solution that proves it: see checkers/hierarchy/assignment_certificate.cpp for the arithmetic.
struct AssignmentCertified : RecordOf<AssignmentCertified> {
  static constexpr std::string_view kName = "assignment_certified";
  static constexpr bool kDecision = true;
  Epoch epoch;
  /// The roles that are assigned: `managers` or `workers`.
  std::string stage;
  /// The method of assignment: `greedy` or `optimal`.
  std::string method;
  std::vector<std::string> roles;
  /// The desired number of holders of each role.
  std::vector<std::uint64_t> counts;
  /// The minimum number of holders of each role.
  std::vector<std::uint64_t> leasts;
  /// For each role, the cost of one vacancy.
  std::vector<std::uint64_t> penalties;
  /// For each role, the cost of one vacancy below the minimum.
  std::vector<std::uint64_t> least_penalties;
  std::vector<AgentId> agents;
  /// The number of roles that each agent may hold.
  std::vector<std::uint64_t> slots;
  std::uint32_t resources = 0;
  /// Each role's demand for each resource, at the index role × resources + resource.
  std::vector<std::uint64_t> demands;
  /// Each agent's capacity for each resource, at the index agent × resources + resource.
  std::vector<std::uint64_t> capacities;
  /// The cost of each pair, at the index role × agents + agent. It is negative if the agent may not hold the role.
  std::vector<std::int64_t> costs;
  /// The holders of each role.
  std::vector<std::vector<AgentId>> holders;
  /// The total cost of the holders and the vacancies.
  std::int64_t cost = 0;
  /// A lower bound on the cost of any assignment.
  std::int64_t bound = 0;
  /// The dual price of each role. Empty unless optimality is claimed.
  std::vector<std::int64_t> role_duals;
  /// The dual price of each agent.
  std::vector<std::int64_t> agent_duals;
  /// The dual price of each resource of each agent, indexed like `capacities`.
  std::vector<std::int64_t> resource_duals;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("stage", self.stage);
    field("method", self.method);
    field("roles", self.roles);
    field("counts", self.counts);
    field("leasts", self.leasts);
    field("penalties", self.penalties);
    field("least_penalties", self.least_penalties);
    field("agents", self.agents);
    field("slots", self.slots);
    field("resources", self.resources);
    field("demands", self.demands);
    field("capacities", self.capacities);
    field("costs", self.costs);
    field("holders", self.holders);
    field("cost", self.cost);
    field("bound", self.bound);
    field("role_duals", self.role_duals);
    field("agent_duals", self.agent_duals);
    field("resource_duals", self.resource_duals);
  }
};

/// The root's prediction for a job, made before the job starts.
struct PerformancePredicted : RecordOf<PerformancePredicted> {
  static constexpr std::string_view kName = "performance_predicted";
  Epoch epoch;
  std::uint64_t job = 0;
  Duration makespan{};
  Duration lower{};  ///< max(T1 / P, T∞): a lower bound on the makespan
  /// An upper bound on the makespan if the job runs alone and without faults, or 0 if there is none.
  Duration upper{};
  /// The number of the job's messages if nothing fails, without heartbeats.
  std::uint64_t messages = 0;
  /// The mean busy time of the workers, in thousandths of the makespan.
  std::uint64_t load_mean = 0;
  std::uint64_t load_max = 0;
  /// The scheduler chooses workers by a rule of its own, while the makespan assumes the earliest finish. Not encoded.
  bool other_choices = false;
  /// The forecast knows the other jobs only by the sums of their work. Not encoded.
  bool sums_load = false;
  /// The makespan assumes that any worker does the tasks of a vacant role, although `fallback` differs. Not encoded.
  bool ignores_fallback = false;
  /// Heartbeats take a larger share of a member's time than the makespan allows for. Not encoded.
  bool caps_heartbeats = false;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    field("makespan", self.makespan);
    field("lower", self.lower);
    field("upper", self.upper);
    field("messages", self.messages);
    field("load_mean", self.load_mean);
    field("load_max", self.load_max);
  }
};

/// An agent has taken its place in the organisation.
struct MemberJoined : RecordOf<MemberJoined> {
  static constexpr std::string_view kName = "member_joined";
  Epoch epoch;
  std::uint32_t position = 0;
  /// The agent's manager, or kNobody for the root.
  AgentId manager = kNobody;
  std::uint32_t reports = 0;  ///< the number of its subordinates
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("position", self.position);
    field("manager", self.manager);
    field("reports", self.reports);
  }
};

/// A root gives no place to a member that has asked for one, because no role that the jobs need is open to it.
struct MemberDeclined : RecordOf<MemberDeclined> {
  static constexpr std::string_view kName = "member_declined";
  AgentId member = kNobody;
  static void fields(auto& self, auto& field) { field("member", self.member); }
};

/// A root has lost the only copy of a result that later tasks need, and has the task executed again.
struct ResultLost : RecordOf<ResultLost> {
  static constexpr std::string_view kName = "result_lost";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
  }
};

/// All of a root's subordinates have joined, or `join_within` has expired.
struct StructureReady : RecordOf<StructureReady> {
  static constexpr std::string_view kName = "structure_ready";
  Epoch epoch;
  std::uint32_t members = 0;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("members", self.members);
  }
};

/// A member has rejected a message from an outdated epoch.
struct StaleRefused : RecordOf<StaleRefused> {
  static constexpr std::string_view kName = "stale_refused";
  AgentId sender = kNobody;
  Epoch sent;
  Epoch known;
  std::string message;
  static void fields(auto& self, auto& field) {
    field("sender", self.sender);
    field("sent", self.sent);
    field("known", self.known);
    field("message", self.message);
  }
};

/// A failure detector's timeout for an agent has expired.
struct Suspected : RecordOf<Suspected> {
  static constexpr std::string_view kName = "suspected";
  AgentId suspect = kNobody;
  /// The time since the suspect's last message, or since monitoring began.
  Duration silence{};
  static void fields(auto& self, auto& field) {
    field("suspect", self.suspect);
    field("silence", self.silence);
  }
};

/// A member accuses another of an offence: `forged result`, `false result`, `tasks kept too long`, `false alarms`,
/// `work for one report only` or `blame for others`.
struct MemberAccused : RecordOf<MemberAccused> {
  static constexpr std::string_view kName = "member_accused";
  AgentId accused = kNobody;
  std::string offence;
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("accused", self.accused);
    field("offence", self.offence);
    field("job", self.job);
    field("task", self.task);
  }
};

/// A root has seen that an agent is slower at a skill than it has claimed to be.
struct AbilityObserved : RecordOf<AbilityObserved> {
  static constexpr std::string_view kName = "ability_observed";
  AgentId agent = kNobody;
  std::uint32_t skill = 0;
  std::uint32_t claimed = 0;
  std::uint32_t observed = 0;
  static void fields(auto& self, auto& field) {
    field("agent", self.agent);
    field("skill", self.skill);
    field("claimed", self.claimed);
    field("observed", self.observed);
  }
};

/// A team leader has borrowed a waiting task from another leader.
struct WorkTaken : RecordOf<WorkTaken> {
  static constexpr std::string_view kName = "work_taken";
  AgentId from = kNobody;
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("job", self.job);
    field("task", self.task);
  }
};

/// An elector starts the election of a new root.
struct ElectionCalled : RecordOf<ElectionCalled> {
  static constexpr std::string_view kName = "election_called";
  Epoch known;
  std::string method;
  static void fields(auto& self, auto& field) {
    field("known", self.known);
    field("method", self.method);
  }
};

/// An elector has become the root.
struct LeaderElected : RecordOf<LeaderElected> {
  static constexpr std::string_view kName = "leader_elected";
  static constexpr bool kDecision = true;
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// An agent has given up its place.
struct PlaceLeft : RecordOf<PlaceLeft> {
  static constexpr std::string_view kName = "place_left";
  Epoch epoch;
  std::uint32_t position = 0;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("position", self.position);
    field("reason", self.reason);
  }
};

/// The `reason` of a Reorganised that removes a member: it is silent, too slow, or has misbehaved.
inline constexpr std::array<std::string_view, 3> kRemovalReasons{"somebody is silent", "somebody is too slow",
                                                                 "somebody has lied"};

/// A root has changed its organisation.
struct Reorganised : RecordOf<Reorganised> {
  static constexpr std::string_view kName = "reorganised";
  static constexpr bool kDecision = true;
  Epoch epoch;
  std::string reason;
  AgentId about = kNobody;
  bool forced = false;  ///< the change was necessary, as when a member leaves or joins
  Duration gain{};      ///< the expected saving, unless the change is forced
  Duration price{};     ///< the expected cost of the hand-over, unless the change is forced
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("reason", self.reason);
    field("about", self.about);
    field("forced", self.forced);
    field("gain", self.gain);
    field("price", self.price);
  }
};

/// After losing a subordinate, a manager stops the work of that one or of another. The subordinates of one incident are
/// stopped in the reverse order of their start.
struct WorkStopped : RecordOf<WorkStopped> {
  static constexpr std::string_view kName = "work_stopped";
  std::uint64_t incident = 0;
  AgentId report = kNobody;
  std::uint32_t order = 0;  ///< the subordinate's position in the order of starting
  std::uint64_t tasks = 0;
  static void fields(auto& self, auto& field) {
    field("incident", self.incident);
    field("report", self.report);
    field("order", self.order);
    field("tasks", self.tasks);
  }
};

/// The work that an incident has stopped begins again.
struct WorkRestarted : RecordOf<WorkRestarted> {
  static constexpr std::string_view kName = "work_restarted";
  std::uint64_t incident = 0;
  std::string strategy;
  Duration backoff{};
  static void fields(auto& self, auto& field) {
    field("incident", self.incident);
    field("strategy", self.strategy);
    field("backoff", self.backoff);
  }
};

/// A manager has had too many incidents within its period, and returns all its tasks.
struct Escalated : RecordOf<Escalated> {
  static constexpr std::string_view kName = "escalated";
  std::uint64_t incident = 0;
  std::uint64_t tasks = 0;
  static void fields(auto& self, auto& field) {
    field("incident", self.incident);
    field("tasks", self.tasks);
  }
};

}  // namespace conclave
