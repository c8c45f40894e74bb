// What the timers of replicas and clients have cost: how often each expired, and how long requests waited for it.
//
// A group stalls while requests are open and it makes no progress: replicas execute no new slot, or clients get no
// result. A timer is charged with a stall up to its last expiry in it, if the stall had lasted for half the timer by
// then. Shorter gaps show that only some agent was waiting. Several timers can be charged with the same stall.
// An expiry need not have ended the stall. The results' `waits` say for which timers requests really waited.
//
// The first expiry in a stall counts for at most the timer's length, and `expiries` counts every agent.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "core/checker.hpp"
#include "core/event.hpp"
#include "core/traits.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

/// The path of a timer of the group's protocol in the scenario.
std::string timer_path(const Group& group, std::string_view option);

class TimerCosts {
 public:
  explicit TimerCosts(const RunFacts& facts);

  /// False if no group has a timer that it could count, so that timer events need not be built.
  bool needs_timer_events() const;
  bool has_retry_timer(AgentId id) const;
  static bool reads_record(const RecordType& kind) {
    return is_kind_among<Executed, RequestCompleted, PhaseTimedOut>(kind);
  }
  /// Takes the `timer` events of all agents.
  void observe(const Event& event);
  void on_emitted(const Event& event);
  /// Notes whether any request is open from now on.
  void set_open(bool open, Time now);
  /// One entry for each timer that has expired at an honest agent.
  nlohmann::ordered_json value() const;

 private:
  struct Cost {
    std::string path;
    Duration length{};  ///< The length of the timer before any backoff.
    std::uint64_t expiries = 0;
    Duration waited{};
    std::uint64_t stalls = 0;
    Time charged_until{};  ///< The timer's last expiry in a stall.
  };
  struct GroupCosts {
    const Group* group = nullptr;
    RetryTimerTraits retry{};
    bool has_entries = false;    ///< With `per_agent`, the keys of `by_option` are whole paths.
    std::uint64_t executed = 0;  ///< The highest executed slot.
    Time progressed_at{};
    std::map<std::string, Cost, std::less<>> by_option{};
  };

  /// Returns null for a Byzantine agent, and for a client of several instances, which is in none of their groups.
  GroupCosts* costs_of(AgentId id);
  Cost& cost_of(GroupCosts& costs, AgentId id, std::string_view option) const;
  void charge(GroupCosts& costs, const Event& expiry, std::string_view option) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  std::map<AgentId, GroupCosts> groups_;  ///< The key is the first agent of the group.
  AgentTable<Time> executed_at_;          ///< The time of each agent's latest execution.
  bool open_ = false;
  Time open_since_{};
};

}  // namespace conclave
