// Says what a logged timer is: a named timer of a component, a sync, an executed block, or a behaviour's delay.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "simulator/run/waits/step_graph.hpp"

namespace conclave {

/// The timers of one group's component that have the same name. An entry of `per_agent` has its own.
struct KnownTimer {
  std::string name;  ///< An example is `raft.election_timeout`.
  /// An example is `agents.replica.raft.election_timeout`. It is empty if no option has the timer's name.
  std::string option;
  std::optional<Duration> value;  ///< The value of that option.
  Duration length{};              ///< The length of the first such timer that was looked up.
  bool is_named = true;           ///< Otherwise `name` has only the number from the timer's key.
  bool retransmits = false;       ///< The traits of its protocol name it as the timer for retries.
  bool is_service = false;        ///< It simulates the work itself (TimerMeaning).
  const Group* group = nullptr;
  std::string component;
};

class TimerCatalog {
 public:
  struct Role {
    WaitPart part = WaitPart::timer;
    std::uint32_t timer = kNoTimer;       ///< It is set if the part is `timer`.
    std::uint32_t fault = kNoFaultEntry;  ///< The entry of the behaviour whose timer it is.
    /// If it is set, it replaces `timer` for a length that the option does not explain (TimerMeaning).
    std::uint32_t if_other_length = kNoTimer;
  };

  /// Borrows all three. The estimate has the derived options.
  TimerCatalog(StepGraph& graph, const Roster& roster, const NetworkEstimate& estimate)
      : graph_(graph), roster_(roster), estimate_(estimate), roles_(roster.size()) {}

  /// Returns the role of a timer that this agent has set.
  Role role_of(AgentId agent, const LoggedStart& start);
  const KnownTimer& operator[](std::uint32_t timer) const { return timers_[timer]; }
  std::size_t size() const { return timers_.size(); }

  /// True if the agent hardly ever cancels or postpones this timer, and mostly sets it when it expires.
  bool is_tick(std::uint32_t timer, AgentId agent);
  /// True if most of the agent's settings of this timer expire, whereas a timeout is usually cancelled or set again.
  bool mostly_expires(std::uint32_t timer, AgentId agent);

 private:
  static constexpr std::uint32_t kNoLabel = UINT32_MAX;

  std::uint32_t label_of(AgentId agent, TimerKey key);
  Role find_role(AgentId agent, const LoggedStart& start, std::uint32_t label, bool repeats);
  std::uint32_t add(KnownTimer timer);

  StepGraph& graph_;
  const Roster& roster_;
  const NetworkEstimate& estimate_;
  std::vector<KnownTimer> timers_;
  std::map<std::pair<AgentId, std::string>, std::uint32_t> positions_;  ///< The key has a group's first agent.
  /// A map for each agent. Its key has the name, the layer, the label, and whether the timer has set itself again.
  std::vector<std::map<std::tuple<std::uint32_t, std::uint32_t, std::uint32_t, bool>, Role>> roles_;
  std::map<AgentId, std::vector<LoggedLabel>> labels_;  ///< Each list is ordered by the ids of its keys.
};

}  // namespace conclave
