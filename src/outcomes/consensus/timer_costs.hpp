// What the timers of replicas and clients have cost: how often each expired, and how long requests waited for it.
//
// A group stalls while requests are open and it makes no progress: replicas execute no new slot, or clients get no
// result. A timer is charged with a stall up to its last expiry in it, if the stall had lasted for half the timer by
// then. Shorter gaps show that only some agent was waiting. Several timers can be charged with the same stall.
// An expiry need not have ended the stall, so the note leaves out the stalls that have another explanation.
// It divides a stall among the leader timeouts that expire in it one after the other.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "core/event.hpp"
#include "core/faults/fault_events.hpp"
#include "core/options/time_window.hpp"
#include "core/traits.hpp"
#include "observe/agent_table.hpp"
#include "outcomes/consensus/diagnosis.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

/// The path of a timer of the group's protocol in the scenario.
std::string timer_path(const Group& group, std::string_view option);

class TimerCosts {
 public:
  /// Borrows the timeline and the diagnosis, which its owner keeps up to date.
  TimerCosts(const RunFacts& facts, const FaultTimeline& timeline, const ConsensusDiagnosis& diagnosis);

  /// False if no group has a timer that it could count, so that timer events need not be built.
  bool needs_timer_events() const;
  bool has_retry_timer(AgentId id) const;
  static bool reads_record(const RecordType& kind) {
    return is_kind_among<Proposed, Executed, RequestCompleted, PhaseTimedOut, ViewEntered, FaultInjected>(kind);
  }
  /// Takes the `timer` and `dropped` events of all agents.
  void observe(const Event& event);
  void on_emitted(const Event& event);
  /// Notes whether any request is open from now on.
  void set_open(bool open, Time now);
  /// True if a message was dropped, or a fault has done more than to delay one, so that a retry could help.
  bool has_losses() const { return has_losses_; }
  /// One entry for each timer that has expired at an honest agent.
  nlohmann::ordered_json value() const;
  /// A note if a timer has repeatedly held up the requests.
  std::optional<Advisory> note(Time end) const;

 private:
  struct Stall {
    TimeWindow charged;              ///< The period from the stall's start to the timer's last expiry in it.
    bool proposed = false;           ///< A replica made a proposal in the stall, before the timer's first expiry.
    AgentId witness = kNobody;       ///< An agent whose timer expired in the stall.
    bool has_faulty_leader = false;  ///< The witness waited for a leader that was down or Byzantine.
    bool after_loss = false;         ///< Something was lost in the stall, or within one timer before it.
    bool delayed = false;            ///< A fault delayed a message or a step in that time, which no retry shortens.
    Duration own{};                  ///< The part of `charged` that no other leader timeout was charged with before.
    Duration waited{};               ///< The part of `own` after the timer was set.
  };
  /// The stalls that only one timer explains.
  struct Blame {
    std::string_view option;
    std::uint64_t stalls = 0;
    Duration stalled{};  ///< Their total length, which decides whether there is a note.
    Duration waited{};
  };
  struct Cost {
    Duration length{};  ///< The length of the timer before any backoff.
    std::uint64_t expiries = 0;
    Duration waited{};
    std::vector<Stall> stalls{};  ///< The stalls in the order of time.
  };
  struct GroupCosts {
    const Group* group = nullptr;
    RetryTimerTraits retry{};
    std::uint64_t executed = 0;  ///< The highest executed slot.
    Time progressed_at{};
    Time timed_out_at{};  ///< The last time at which a leader timeout was charged.
    std::map<std::string, Cost, std::less<>> by_option{};

    bool is_retry(std::string_view option) const;
  };

  /// Returns null for a Byzantine agent, and for a client of several instances, which is in none of their groups.
  GroupCosts* costs_of(AgentId id);
  Cost& cost_of(GroupCosts& costs, std::string_view option) const;
  void charge(GroupCosts& costs, std::string_view option, AgentId id, Time now) const;
  Blame blame(const GroupCosts& costs, std::string_view option, const Cost& cost) const;
  bool overlaps_leader_timeout(TimeWindow window) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const FaultTimeline& timeline_;
  const ConsensusDiagnosis& diagnosis_;
  std::map<AgentId, GroupCosts> groups_;        ///< The key is the first agent of the group.
  AgentTable<Time> executed_at_;                ///< The time of each agent's latest execution.
  AgentTable<std::optional<AgentId>> leaders_;  ///< The last leader that each replica has followed.
  std::optional<Time> lost_at_;                 ///< The last loss, apart from drops at a host that was off.
  std::optional<Time> delayed_at_;
  Time proposed_at_{};
  bool has_losses_ = false;
  bool open_ = false;
  Time open_since_{};
  Duration busy_{};  ///< The time with open requests before `open_since_`.
};

}  // namespace conclave
