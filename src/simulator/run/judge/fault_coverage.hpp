// Finds when each fault first acted, and the faults that never did and therefore tested nothing.
//
// A fault about several leaders has triggered if it applied to any of them. A link fault whose `[leader]` has crashed
// for good has not triggered.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "core/event.hpp"
#include "core/results/result_detail.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/run/judge/fault_candidates.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

inline constexpr std::string_view kIdleBehaviour = "idle_behaviour";
inline constexpr std::string_view kIdleLinkFault = "idle_link_fault";

/// Returns the warning about a part of the scenario that was due after the run's `end`. `option` is its path.
Advisory never_began_warning(std::string_view option, std::string_view what, Time due, Time end);

/// The first effect of a fault on one agent, or on the network.
struct FaultOnset {
  Time time;
  AgentId agent;  ///< kNobody for a link fault or an outage
  bool lasts;     ///< the fault does not end before `stop_at`
  Time until;     ///< The planned end of the fault.
};

/// A fault that has triggered, or an outage that has begun.
struct TriggeredFault {
  ListedFault listed;
  Time first_effect;
  bool loses_state;  ///< The fault restarts its agents without their state.
};

class FaultCoverage final : public Observer {
 public:
  /// Subscribes the observer that counts the candidates of the faults.
  FaultCoverage(const Scenario& scenario, const ResultDetail& detail, const Placement& placement, RunOptions& options);

  EventKinds interests() const override;
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  /// A warning for each entry of `faults` and `outages` that never triggered. It suggests kinds of sent messages, and
  /// has the value kSparedBy if the fault could have acted.
  std::vector<Advisory> missed(const RunResult& result) const;
  /// The number of faults of a swarm's sample that never triggered.
  std::uint64_t idle_sample_count(const RunResult& result) const;
  /// The faults that triggered and the outages that began, in words.
  std::vector<std::string> injected(const RunResult& result) const;
  /// Returns these faults and outages as values, except for the faults that consist of several entries.
  std::vector<TriggeredFault> triggered_entries(const RunResult& result) const;
  /// The counts of each fault, in the order in which the scenario has written them.
  nlohmann::ordered_json counts_value(const RunResult& result) const;
  /// Returns the onsets in the order of time.
  std::vector<FaultOnset> onsets(const RunResult& result) const;
  /// Reports each `phase` of a fault that no message had. Only a name close to that of another phase is a warning.
  Advisories unknown_phases() const;

 private:
  struct Counts {
    std::uint64_t messages = 0, crashes = 0, deliveries = 0;
  };
  /// A fault as the user wrote it. The loader turns a fault about leaders into several entries.
  struct WholeFault {
    ListedFault first;
    std::size_t position;  ///< The position of the first entry among the scenario's faults of its type.
    std::string name;      ///< It is empty unless the fault has several entries.
    bool triggered;
    bool sampled = false;
    Counts counts{};
    CandidateCounts candidates{};
    std::vector<std::string> leaders{};  ///< The names of the agents that `[leader]` has selected.
  };
  std::vector<WholeFault> whole_faults(const RunResult& result) const;
  /// For each agent at which the behaviour has reported an action and has changed something, when it began to do both.
  /// For a user's behaviour the change suffices, because it need not report.
  std::map<AgentId, Time> first_effects(const BehaviourFault& fault, const RunResult& result) const;
  /// Requires a fault of one entry that has triggered.
  Time first_effect(const WholeFault& whole, const RunResult& result) const;
  bool loses_state(const WholeFault& whole) const;
  bool has_zero_probability(const WholeFault& whole) const;
  /// True if the agent has stopped for good before that time.
  bool has_stopped_before(AgentId agent, Time time, const RunResult& result) const;
  /// True if each link of the fault ends at a `[leader]` that had stopped for good when the fault began.
  bool selects_only_stopped_leaders(const LinkFault& fault, const RunResult& result) const;
  /// True if the seed decides what the fault does to the run, and thereby which messages the run has.
  bool disturbs_by_chance(const WholeFault& whole) const;
  /// Says why an idle behaviour could not have acted with any seed. The text is empty if that is not certain.
  std::string obstacle_of(const WholeFault& whole, const RunResult& result) const;
  std::string link_obstacle_of(const WholeFault& whole, const RunResult& result) const;
  /// `is_disturbed` is true if disturbs_by_chance() holds for another fault.
  Advisory idle_behaviour(const WholeFault& whole, bool is_disturbed, const RunResult& result) const;
  Advisory idle_link_fault(const WholeFault& whole, bool is_disturbed, const RunResult& result) const;

  const Scenario& scenario_;
  FaultCandidates candidates_;
  const bool counts_deliveries_;  ///< It is set only on request, because an event for each delivery slows a run.
  /// For each entry of `faults`, each agent's first FaultInjected.
  std::vector<std::map<AgentId, Time>> first_reports_;
  std::vector<Counts> counts_;  ///< one for each entry of `faults`
  std::set<std::string> named_phases_;
  std::set<std::string, std::less<>> sent_phases_;
};

}  // namespace conclave
