// Decides whom the checks and metrics of an execution cover. Runs, searches and trace headers all ask this type.
//
// The scenario's roster marks every agent with a behaviour that is not benign as Byzantine, for the whole run. Attacks,
// promised checks and derived bounds read that plan. Observers get a roster that follows the run instead:
//
//   - An agent is cooperative until its behaviour begins. A behaviour begins at its `from`, or at its first report if
//     that is earlier. From its `from` on, `[leader]` counts like the selected agent's number. A behaviour that
//     finds its agent by a protocol step begins at its first report.
//   - A behaviour that acts like a link rule leaves its agent cooperative. If it loses messages, the agent is excused
//     when its stack needs reliable links or the losses outlast `heal_at`, unless its whole group loses messages.
//     Where a loss cannot hold up later messages, the excuse covers only the time from its first loss to its last.
//   - Any other behaviour that only drops or delays messages withholds them, and so does an endless, total loss.
//     The agent stays an attacker, but its excuse ends with the behaviour. The work that was open meanwhile is still
//     owed if its owner's stack retries.
//   - All remaining behaviours make their agent Byzantine.
//
// A checker cannot hold a Byzantine agent to the protocol, although its earlier violations stand. With a single class
// of faulty agents, it would also ignore every agent that crashes. It would then miss a replica that contradicts its
// own decision after a restart, and a power failure of the whole group would leave nothing to check. Benign faults do
// not count against f while the agent keeps its state and returns. Outcomes and the search use the same classes.
//
// Without a `from`, `twins`, `two_faced` and `second_self` begin with the run, because both instances emit events from
// then on. A withholding fault excuses nobody if it begins during the run and leaves no agent of the scenario without
// such a fault at that time. Pages show a withholding agent as Byzantine. The rounds of consensus, the results of
// membership, and `cbba_bundles` describe only the other agents, and the results of gossip leave it out while the fault
// lasts.
//
// If the owner's stack retries, a behaviour that ends interrupts the deadline of open work, as a downtime does. After a
// `silent` from 1 s to 2 s, the bound of a request from 0.5 s or 1.5 s counts from 2 s. Any other work that is open
// during the behaviour is excused for good, unless it has already missed its deadline. A missing slot or place in a
// tree is excused until one bound after the behaviour. The counts know no deadlines, and leave out all work that is
// open when its agent becomes Byzantine.
//
// `bracha`, gossip and plain `traffic` promise nothing for a lossy origin. Its later work is excused only if an
// ordering layer can wait for a lost message for ever, and unfinished work still causes a warning.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"
#include "core/event.hpp"
#include "core/roster.hpp"
#include "simulator/engine/agents/leader_choice.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class AgentScope final : public Observer, public LeaderChoiceReader {
 public:
  /// Borrows the scenario.
  explicit AgentScope(const Scenario& scenario);
  AgentScope(const AgentScope&) = delete;
  AgentScope& operator=(const AgentScope&) = delete;

  /// The roster for components with CoveredAgents::while_honest.
  const Roster& roster() const { return observed_ ? *observed_ : planned_roster(); }
  /// The roster for components with CoveredAgents::benign_only.
  const Roster& planned_roster() const { return with_suspects_ ? *with_suspects_ : scenario_.roster; }

  /// Puts this observer ahead of the others, if a roster can change.
  void subscribe(std::vector<Observer*>& observers);
  void set_leader_choices(const LeaderChoices& choices) override;
  EventKinds interests() const override;
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;
  /// Applies the behaviours that began after the last event.
  void finish(Time end);

 private:
  /// The standing and the excuse that a behaviour can give an agent.
  struct PossibleFault {
    std::string_view behaviour;
    TimeWindow period;  ///< The excuse lies within this period.
    Standing standing;
    bool begins_at_first_report;
    bool ends_at_last_report;
    Time first_report = kNever;
  };

  /// A behaviour of `[leader]` that has not begun.
  struct AwaitedLeader {
    const BehaviourFault* fault;
    std::shared_ptr<const LeaderChoice> choice;
  };

  void plan(Roster& observed);
  /// Marks the leaders of the behaviours that have begun by this time.
  void resolve_leaders(Time now);
  void mark_suspect(AgentId id, std::string_view behaviour);
  PossibleFault excuse_in_group(const BehaviourFault& fault, const Group& group) const;
  void note_report(AgentId id, std::string_view behaviour, Time now);

  const Scenario& scenario_;
  std::optional<Roster> observed_;                      ///< It is empty if all behaviours are benign.
  std::optional<Roster> with_suspects_;                 ///< It is empty if the scenario has no suspects.
  std::set<AgentId> marked_by_report_;                  ///< The suspects that become faulty when they report an effect.
  std::multimap<Time, AwaitedLeader> awaited_leaders_;  ///< The key is the behaviour's start.
  /// The behaviours that change their agents' standing only when they report an effect.
  std::multimap<AgentId, PossibleFault> possible_;
  /// The behaviours that silence the last agents of the scenario, and therefore change no standing.
  std::set<std::string_view> unexcused_behaviours_;
  bool has_later_start_ = false;
};

}  // namespace conclave
