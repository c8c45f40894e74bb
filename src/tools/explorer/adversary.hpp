// The faults that a search may add to a scenario. A violation under any other faults would not be a bug.
//
// Restarts keep the memory unless the scenario or the protocol says otherwise, because every protocol that assumes
// stable storage without declaring a disk would fail. Generators produce ordinary restarts, and confine() makes them
// lose the memory, so every method tests recovery without code of its own. Likewise, only a group with a quorum loses
// members for good by default, because the loss of a single coordinator would be reported as a bug.
//
// Some protocols, such as continuous CBBA, are correct only as long as they take no live agent for dead. Such a
// protocol names its timeout in the trait `suspects_after`. Link faults then stay well below that time, and pauses and
// restarts do not disconnect its overlay. `--lossy` lifts both limits.
//
// Without a reliable layer, `fifo` and `per_key` miss the loss of a last message. If `conservation` checks such a
// stack, the search therefore assumes reliable links. Around `gossip_peer` it assumes timely links, unless `coverage`
// has `catch_up: true`. In both cases it leaves out the scenario's own link faults that lose messages. `--lossy` keeps
// those faults, and lets the search lose messages too.
//
// Any number of the agents that lose their memory may restart. One with a `disk` recovers from it, and any other begins
// with a new instance. Messages that arrive while one is down are lost, even if the protocol assumes reliable links.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/scenario/scenario.hpp"
#include "tools/explorer/deviation.hpp"
#include "tools/explorer/fault_kind.hpp"
#include "tools/explorer/generation/plan_budget.hpp"

namespace conclave {

/// The user's choices. Each replaces what would be derived from the scenario.
struct AdversaryOptions {
  std::string group;
  std::optional<std::uint32_t> byzantine;
  std::optional<LinkAssumption> links;
  std::vector<std::string> without;  ///< names of kSearchedFaults
  std::vector<std::string> without_generators;

  std::vector<std::string> crashes;       ///< each is `GROUP=N`
  std::vector<std::string> lost_state{};  ///< groups whose restarts lose their memory
  std::vector<std::string> correct{};     ///< agents that are never Byzantine and never crash for good

  bool leaves_out(SearchedFault fault) const;
};

/// The weights that correspond to Adversary's numbers of agents.
struct StakeBudget {
  std::uint64_t tolerated = 0;
  std::uint64_t faulty = 0;
  std::uint64_t byzantine = 0;
};

/// The members that a group may lose for good.
struct CrashBudget {
  Group group;
  AgentSet candidates = 0;
  std::uint32_t members = 0;  ///< the most members that may crash
  /// The most weight of the crashed and the Byzantine members together; without stake each weighs 1. It is empty if the
  /// user gave `members`, and then no member is Byzantine in a schedule with crashes.
  std::optional<std::uint64_t> weight;
  std::optional<PlanBudget> plan{};  ///< replaces `weight` if the group has a plan
};

/// A time in the scenario that ordinary faults seldom or never outlast.
struct LongDuration {
  Duration length{};
  std::string option;  ///< the option that sets it, such as `agents.store.store.keep`; empty for a timer
};

/// The receivers of each agent, in the groups whose members relay for each other. Other agents have no neighbours.
using RelayGraph = std::array<AgentSet, kExploredAgentsMax>;

struct Adversary {
  Group group;                      ///< the agents that run the protocol under test
  std::optional<std::uint32_t> f;   ///< faulty agents that the group tolerates; known for consensus protocols only
  std::uint32_t faulty = 0;         ///< agents of the group that the scenario itself makes faulty beyond `heal_at`
  std::uint32_t byzantine = 0;      ///< agents that one schedule may make Byzantine; at most all candidates
  std::vector<AgentId> candidates;  ///< the agents that may become Byzantine
  /// Set if the group has stake. `f` is then the largest number of members within the tolerated stake.
  std::optional<StakeBudget> stake;
  /// Replaces `stake` if the group has a plan, unless the user gave the number of Byzantine agents.
  std::optional<PlanBudget> plan;

  AgentSet restartable = 0;
  AgentSet with_disk = 0;     ///< the agents that may lose power, in any number
  AgentSet with_clock = 0;    ///< the agents whose clocks may be put at their declared bounds
  AgentSet with_streams = 0;  ///< the agents that may be killed, and whose connections may be reset
  LinkAssumption links = LinkAssumption::lossy;
  Time heal_at;
  bool layered = false;                   ///< the group's protocol runs inside layers
  bool reseeds = false;                   ///< a schedule may change the seed
  std::vector<Duration> timeouts;         ///< see TimerSurvey
  BySearchedFault<std::string> excluded;  ///< the reason why a kind is not searched; empty if it is
  std::vector<std::string> without_generators;

  std::vector<CrashBudget> crashes;
  std::vector<LongDuration> long_durations;  ///< ascending
  RelayGraph relays{};
  AgentSet sound_relays = 0;    ///< the agents that no fault of the scenario keeps from relaying
  bool has_one_client = false;  ///< if so, no requests of different agents compete
  /// The most time that all link faults of a schedule may last together, if a protocol must not suspect a running peer.
  std::optional<Duration> link_faults_most;
  AgentSet loses_memory = 0;  ///< the agents whose restarts confine() turns into restarts without memory

  AgentSet foreign = 0;  ///< the agents of the other attacked instances

  /// The leading groups of the other instances. Only `foreign` and their members from `group` to `plan` are set.
  std::vector<Adversary> others;

  /// Returns an adversary for each instance, with the same faults and that instance's bounds. The first is aimed at
  /// `group`.
  std::vector<Adversary> by_instance() const;
  bool allows(SearchedFault fault) const { return excluded[index(fault)].empty(); }
  /// Sets `with_streams`. Without any, the acts that need streams are not searched.
  void set_streams(AgentSet agents);
  /// Takes the applications that change their files. Without any, kills at writes are not searched.
  void set_writers(AgentSet agents);
  bool is_candidate(AgentId id) const;
  /// True if these agents may all be Byzantine in one schedule. Requires that they are candidates.
  bool admits(AgentSet agents) const;
  /// True if a further candidate may join them.
  bool admits_more(AgentSet agents) const;
  /// True if these agents may all crash for good, beside those Byzantine ones.
  bool admits_crashes(AgentSet crashed, AgentSet byzantine_agents) const;
  /// False if a longer fault could be outside the fault model, although it ends by `heal_at`.
  bool may_lengthen() const { return links != LinkAssumption::timely && !link_faults_most; }
  /// Returns a copy with the `heal_at` of the variant.
  Adversary in(const Scenario& variant) const;
  /// Shortens or removes the deviations that are outside the fault model. `hop` is the longest latency.
  void confine(Schedule& schedule, Duration hop) const;

 private:
  /// Whether the other members of a group may lose their connection while these agents are down.
  bool disconnects(AgentSet down) const;
  bool confine_link_fault(Deviation& deviation, Duration hop) const;
  bool confine_timed_fault(Deviation& deviation, const Schedule& earlier) const;
};

AgentSet agents_with_disks(const Scenario& scenario);

/// Returns a reason if a checker demands complete delivery of a group whose layers cannot notice the loss of its last
/// message, such as those that repair by negative acknowledgements alone.
std::optional<std::string> needs_reliable_links(const Scenario& scenario);

/// Returns the reason why losses cannot be searched, if a checker demands that published gossip arrives. A
/// dissemination layer retransmits a message only for a limited time, so the check holds only over timely links.
std::optional<std::string> needs_timely_gossip(const Scenario& scenario);

/// The group with that name. Without a name: servers before clients, consensus before other families, then the largest.
/// Throws UserError if there is no such group.
const GroupSection& attacked_group(const Scenario& scenario, const std::string& name);

/// Returns a reason if a correct protocol may stall because the lasting faults exceed what a plan tolerates.
std::optional<std::string> plan_may_stall(const Scenario& scenario, const AdversaryOptions& options,
                                          AgentSet hosts_down);

/// `hosts_down` are the agents whose hosts are off at some time from `heal_at` on. Throws UserError.
Adversary adversary_of(const Scenario& scenario, const AdversaryOptions& options, AgentSet hosts_down);

}  // namespace conclave
