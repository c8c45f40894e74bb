// What a component declares about itself, so that the loader, the diagnoses and the explorer need not know its name.
//
//   ProtocolCatalog::add<Paxos>(
//       {.name = "paxos", .family = "consensus", .summary = "…",
//        .traits = {.reads = "nothing", .replica = {.quorum = QuorumRule::majority, .leader_timeout = "timeout"}}});
//
// Every trait is optional. Texts must live as long as the process. core/setting_scope.hpp defines conditions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace conclave {

/// What a protocol assumes of the network before `heal_at`, from the weakest assumption to the strongest.
enum class LinkAssumption {
  lossy,     ///< messages can be lost or delayed, and agents can restart
  reliable,  ///< messages are only delayed
  timely,    ///< messages are only delayed, each time by half the longest latency at most
};

/// The number of votes in a certificate, for n replicas of which f may be faulty. With `majority`, f < n / 2 replicas
/// may crash. With the others, f < n / 3 may be Byzantine. An option `f` of the protocol replaces the largest f.
enum class QuorumRule : std::uint8_t {
  undeclared,
  majority,    ///< a quorum has n / 2 + 1 votes
  byzantine,   ///< a quorum has (n + f) / 2 + 1 votes
  all_but_f,   ///< a quorum has n - f votes
  two_thirds,  ///< a quorum has 2n / 3 + 1 votes
};

/// Who receives the votes of one phase.
enum class VotePattern : std::uint8_t {
  all_to_all,
  through_leader,  ///< the leader collects the votes and broadcasts a certificate
  to_leader,       ///< the leader collects the votes, and it alone replies to the client
};

/// The traits of a consensus protocol. Clients derive their defaults and timers from them.
struct ReplicaTraits {
  /// With `majority`, the protocol tolerates no Byzantine replica, as with `crash_faults_only`. Without
  /// `leader_timeout`, the option `timeout` is taken. Clients derive `retry` from `phases` and `syncs`.
  QuorumRule quorum = QuorumRule::undeclared;
  std::string_view leader_timeout{};         ///< the option after which a silent leader is replaced
  std::string_view leader_timeout_spread{};  ///< the option that adds a random time to the leader's timeout
  bool executes_requests = true;             ///< the protocol executes the requests of clients
  bool rotates_leader = false;               ///< leaders change without a fault, so clients send to all replicas
  bool rounds_per_slot = false;              ///< each slot counts its own rounds, instead of views that span slots
  bool orders_reads = false;                 ///< reads go through the log, unless an option `reads` says otherwise
  VotePattern votes = VotePattern::all_to_all;
  std::uint8_t phases = 2;  ///< the number of voting phases from a proposal to its decision
  std::uint8_t syncs = 4;   ///< the number of successive disk syncs from a request to its result
  /// The protocol's quorums and leaders follow the group's `stake` (core/stake.hpp). Other protocols reject that key.
  bool counts_stake = false;
  std::string_view why_no_stake{};  ///< the reason that the rejection of `stake` gives
  /// Every replica puts the requests that it receives into blocks of its own, so a client sends to one replica.
  bool every_replica_proposes = false;
  /// The option that says when the log is synced. With `periodic` or `never`, a power failure can lose decisions.
  std::string_view sync_option{};
  /// The protocol follows the group's `members` and `changes` (core/member_plan.hpp). Other protocols reject these
  /// keys.
  bool changes_members = false;
  /// A stage decided in slot s applies from slot s + change_delay. With 0, it applies once it is in a replica's log.
  std::uint8_t change_delay = 0;
  std::uint8_t honest_views = 1;  ///< how many successive views need an honest leader for a decision
  /// The reason why the protocol cannot wait for its executor. If there is one, it ignores the `lag` of `execution`.
  std::string_view why_no_lag{};
};

/// What a layer does, which determines its place in a stack.
enum class StackRole : std::uint8_t {
  undeclared,
  deduplication,
  reliability,    ///< the layer retransmits until a message is acknowledged, and must be outside every ordering layer
  order,          ///< the layer holds messages back until their turn
  total_order,    ///< the layer keeps one order among the members of a group
  dissemination,  ///< the layer relays broadcasts; a stack has at most one such layer
};

struct StackTraits {
  /// In the family `gossip`, the default role is `dissemination`.
  StackRole role = StackRole::undeclared;
  /// A name for a layer's wire format. Groups can exchange messages if their layers have the same formats in order.
  std::string_view envelope{};
  bool per_hop = false;  ///< the layer works between two neighbours, so it can be outside a dissemination layer
  /// The protocol publishes to all groups of its overlay through a dissemination layer.
  bool needs_dissemination = false;
  std::string_view receivers{};          ///< the option of a protocol that names the group to which it sends
  std::string_view needs_reliability{};  ///< the option of a protocol that requires a reliability layer
  /// A layer whose messages hide the fields of those that they carry, as the fragments of an erasure code do.
  bool opaque = false;
  /// The option of a protocol after which it takes a silent peer for crashed. It is safe only if no running peer is
  /// suspected, so a search keeps its link faults shorter.
  std::string_view suspects_after{};
  /// The option of a layer that gives the longest time for which it holds a message. Derived timers include that time.
  std::string_view holds_for{};
};

enum class PropertyKind : std::uint8_t {
  undeclared,
  safety,
  durability,  ///< a safety property that lost writes violate
  liveness,
};

struct CheckerTraits {
  /// Searches read the property, and so does the diagnosis that blames disks.
  PropertyKind property = PropertyKind::undeclared;
  bool searched = true;  ///< false if the property is not promised under arbitrary faults, so a search leaves it out
  /// Options that a search replaces, because they state a target for the scenario's own faults: "done: 0%, least: 0".
  /// The value `null` removes an option.
  std::string_view search_options{};
  /// Options that a search replaces if it runs over timely links for the sake of this checker.
  std::string_view timely_search_options{};
  bool judges_marked_work = false;  ///< The checker also judges the units that any protocol marks with work events.
  /// Its cases are messages of the groups that promise it, to any receiver. So a promise sets no `group`.
  bool promised_by_senders = false;
};

/// What a benign behaviour does to its agent.
enum class BenignFault : std::uint8_t {
  undeclared,
  stop,       ///< the fault ends the process for good
  restart,    ///< the fault ends the process and starts it again
  pause,      ///< the fault holds all inputs back
  slowness,   ///< the fault makes steps take longer
  isolation,  ///< the fault drops messages as a partition does
  storage,    ///< the fault delays the syncs of the agent's disk
  clock,      ///< the fault changes the agent's clocks by the options `rate` and `by`
  segments,   ///< the fault divides what the agent writes to streams, as any network may
};

/// The traits of a behaviour or a link rule.
struct FaultTraits {
  bool loses_messages = false;  ///< the fault drops messages; a link rule must also say so by LinkRule::loses()
  BenignFault kind = BenignFault::undeclared;
  bool controls_disk = false;       ///< the fault needs a disk, and is placed directly around it
  bool stops_clock = false;         ///< the fault is a clock fault with the rate 0
  std::string_view state_option{};  ///< the option of a restart that says `kept`, `lost` or `disk`
  std::string_view factors{};       ///< an option whose value is a factor that a swarm may draw from a range
  bool alters_fields = false;       ///< the fault changes what messages say, so it is placed inside an opaque layer
  bool sets_clock_error = false;    ///< the fault's `speed` and `offset` replace the sampled errors of a clock
  std::string_view
      kept_writes{};  ///< the option that says how many unsynced writes survive: a number, `all` or `random`
  /// The behaviour does nothing but drop or delay messages, so safety checks cover its agent and its work counts.
  bool only_omits = false;
  /// The link rule with the same effect. With `only_omits`, liveness checks cover the agent as under that rule.
  std::string_view link_rule{};
  std::string_view loses_all_if{};  ///< a condition under which such a behaviour drops every message that it selects
};

/// The timer that drives the retransmissions of a consensus protocol or client. Results say what it has cost.
struct RetryTimerTraits {
  std::string_view option{};  ///< the option that gives the timer's duration
  std::uint32_t name = 0;     ///< the name in the timer's TimerKey
  bool periodic = false;      ///< progress does not restart the timer, so only an expiry without progress counts
};

/// An option that makes a kind of message smaller. A run names it if such messages fill a link during a stall.
struct SizeOption {
  std::string_view message;
  std::string_view option;
  std::string_view value{};  ///< the value that makes the message small; empty for a size or a count
};

/// For which part of a run a checker or outcome is made. It sees only the events of that part.
enum class JudgedPart : std::uint8_t {
  undeclared,  ///< this means `instance` for a built-in component, and `run` for a user's
  run,
  instance,  ///< a group with its clients, owners or bidders
  group,     ///< one group of an instance, without its clients
};

/// How the groups of a family form instances, which are judged apart (docs/reference/checks.md).
struct InstanceTraits {
  /// The option of a protocol or layer that names the other groups of its instance; or `nothing`. By default, a client
  /// joins the group in its option `replicas`, and a protocol with a quorum joins nothing.
  std::string_view joins{};
  bool leads = false;  ///< the instance has the name of this group, and not that of the group that it joins
  /// A protocol that is a client of any number of instances, and says which of them each of its events belongs to.
  /// It emits `group_addressed` before each such event. A Python `Client` has this trait.
  bool addresses_groups = false;
  /// The checks that apply only to instances with this component, or with another that lists them, separated by commas.
  std::string_view own_checks{};
  bool only_own_checks = false;  ///< the other checks of its family do not apply to this component
  JudgedPart part = JudgedPart::undeclared;
  /// A checker whose cases are faults or their repairs. It is tested if one instance has a case.
  bool examines_faults = false;
};

/// Whether a component sends a message more than once.
enum class Retransmissions : std::uint8_t {
  undeclared,
  none,      ///< the component never retransmits, so a dropped message is lost for good
  reported,  ///< the component emits `retransmitted` each time, so a run without that event had no retransmission
};

/// The order that a layer keeps across a restart from disk, if it is inside a durable reliability layer.
enum class ResumedOrder : std::uint8_t { none, by_sender, by_key, by_dependencies };

/// What the checkers and outcomes of message delivery may assume of a layer or protocol.
struct DeliveryTraits {
  Retransmissions retransmissions = Retransmissions::undeclared;
  bool delivers_duplicates = false;  ///< the component is a reliability layer whose receiver does not deduplicate
  ResumedOrder resumes = ResumedOrder::none;
};

/// The published rule that an auction mechanism claims to follow. Checkers compare its awards with that rule.
enum class AwardRule : std::uint8_t {
  undeclared,
  best_score,      ///< the best score wins, and is paid its price
  lowest_price,    ///< the lowest price wins, and is paid
  next_price,      ///< the lowest price wins, and is paid the second lowest
  next_score,      ///< the best score wins, and its payment leaves the buyer the second best score
  optimal,         ///< the optimal assignment of a lot, with the payments of Vickrey, Clarke and Groves
  nearly_optimal,  ///< an assignment of n tasks within n epsilon of the optimum
};

/// A condition on the faults of a run.
enum class Assumed : std::uint8_t {
  reliable_links,      ///< no message of the group is lost, unless a layer around the component retransmits it
  connected_group,     ///< no partition, link outage or radio range separates the members
  live_coordinator,    ///< one fixed member is honest, stays reachable and keeps its state
  live_members,        ///< no member goes down
  honest_members,      ///< no member is Byzantine
  temporary_cuts,      ///< no members are separated at the end of the run
  connected_majority,  ///< at the end of the run, more than half of the members are up and connected
};

/// Something that a protocol or layer needs for its promises. A run that fails names those that its faults broke.
struct Assumption {
  Assumed condition;
  std::string_view reason{};       ///< a clause that says why the component needs the assumption
  std::string_view remedy{};       ///< a clause that names an option or a component without this assumption
  std::string_view applies_if{};   ///< a condition on the options, if the assumption depends on them
  std::string_view rank_option{};  ///< the option that gives the rank of the coordinator; without it, rank 0
};

/// The agents that are truthful in the roster of a checker or outcome.
enum class CoveredAgents : std::uint8_t {
  undeclared,    ///< this means `while_honest`
  while_honest,  ///< every agent, until it begins a behaviour that does more than drop or delay messages
  benign_only,   ///< only the agents that have nothing but benign behaviours in the whole run
};

struct ConditionalWork {
  std::string_view kind{};
  std::string_view condition{};  ///< a condition on the protocol's options
};

struct Traits {
  /// The shared settings that a protocol or layer reads, separated by commas: `workload`, `workload.payload`,
  /// `overlay`, `crypto`, `wall_clock` and `host_price`, each optionally followed by ` if CONDITION`; or `nothing`. A
  /// setting that nothing reads is reported. A component that leaves this empty is assumed to read them all.
  /// `workload.tokens` and `workload.models` are settings too. Replayed token counts and models reach only a protocol
  /// that lists them, but a Python `ModelAgent` without `reads` gets the token counts.
  std::string_view reads{};
  /// A condition without which a fault has no effect, or a checker has nothing to check.
  std::string_view applies_if{};
  /// What a protocol needs of its links. A `reliable` assumption is met by any layer around the protocol. A layer or
  /// checker declares what it needs for complete delivery.
  /// A search keeps to the assumption, and a failure names it. That of a layer counts only if the stack has no
  /// reliability layer. A checker that declares `reliable` checks the group, and a checker's `timely` counts only
  /// beside a protocol with `needs_dissemination`.
  LinkAssumption links = LinkAssumption::lossy;
  /// The condition is on the options, or on a protocol's group. If it does not hold, `links` is `lossy`.
  std::string_view links_if{};  ///< a condition, if the assumption depends on the options
  /// A search attacks another group than that of a client.
  bool client = false;     ///< the protocol only issues requests to another group
  bool true_time = false;  ///< the protocol belongs to the test harness, and cannot have a clock of its own
  bool external = false;   ///< the protocol runs a process for each agent
  /// A protocol with the options `job`, `members` and `electors` of a job owner. The loader reads the job's `file`.
  bool submits_jobs = false;
  /// The kind of work in the ledger that the requests of a protocol's workload become, such as `requests` or `jobs`. A
  /// layer declares the kind that it makes of its protocol's messages. ledgers/served_work.hpp has the built-in kinds.
  /// A protocol that serves a built-in kind emits that family's events. It marks any other kind by the events of
  /// core/work_events.hpp, and can promise `progress` for it.
  std::string_view serves{};
  ReplicaTraits replica{};
  StackTraits stack{};
  CheckerTraits checker{};
  FaultTraits fault{};
  /// True if a run may end early (docs/reference/checks.md). A protocol, layer or behaviour promises that it emits
  /// and raises nothing more once the work has ended and the run is silent. A checker or outcome promises that it does
  /// not need the remaining heartbeats. Without a value the run continues, and a long idle one suggests the trait.
  /// False hides that suggestion.
  std::optional<bool> idle_when_silent{};
  RetryTimerTraits retry_timer{};
  std::span<const SizeOption> size_options{};
  /// A protocol that must work after a restart without its memory. All restarts that a search tries then lose it.
  bool loses_memory = false;
  /// A protocol that keeps its state in files of its own. They do not pass through the group's disk, so no fault loses
  /// a write that was not synced.
  bool own_files = false;
  InstanceTraits instance{};
  /// A protocol or layer that exchanges messages only with its own group, and with the groups that the traits `joins`
  /// and `receivers` connect to it. Without this trait, groups that it might connect are judged as one instance.
  bool known_peers = false;
  /// A protocol that makes finitely many units of work of each request, so a derived end waits for all of them.
  bool finite_work = false;
  DeliveryTraits delivery{};
  AwardRule award_rule = AwardRule::undeclared;
  /// Further conditions, such as a live coordinator. A failed run names those that its faults broke.
  std::span<const Assumption> assumptions{};
  CoveredAgents covers = CoveredAgents::undeclared;
  /// The kind that the workload becomes instead, whose units then travel in bundles of the kind `serves`.
  ConditionalWork serves_if{};
};

}  // namespace conclave
