// When each agent was down. Together with the Roster this defines whom a property applies to:
//
//   safety     every truthful agent, for everything that it did
//   liveness   every agent, except while it is down or its behaviour excuses it
//
// An agent is down while it is crashed or paused, or while its host is off. A slow agent is not down.
//
// A run has one timeline, which its FaultRecorder writes. Each observer reads it through a FaultTimeline that it has
// constructed from the RunFacts.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "core/faults/downtime.hpp"
#include "core/faults/fault_events.hpp"
#include "core/options/time_window.hpp"
#include "core/roster.hpp"
#include "core/traits.hpp"
#include "observe/downtime_log.hpp"

namespace conclave {

struct RunFacts;

/// A benign fault under which an agent keeps running: it is slow, isolated, or has a faulty disk or clock.
struct Impairment {
  BenignFault kind;
  TimeWindow window;  ///< The planned period.
  Time noticed;       ///< The time of its first effect.
};

/// The part of an agent's stack whose state a checker follows.
enum class StateOwner : std::uint8_t { protocol, delivery_layers };

/// Whether the restart leaves that part of the agent without its state. A restart from disk restores only the one
/// component that uses the disk, so a bidder forgets its tasks although its durable layer keeps its messages.
bool loses_state_in(FaultEffect restart, const Roster& roster, AgentId id, StateOwner owner);
/// True if the event reports such a restart.
inline bool loses_state_in(const Event& event, const Roster& roster, StateOwner owner) {
  const FaultEffect effect = fault_effect(event);
  return effect != FaultEffect::none && loses_state_in(effect, roster, event.agent, owner);
}

/// Queries see the events observed so far, so they are exact up to the time of the latest one.
class FaultTimeline {
 public:
  /// The events that an observer must pass to observe().
  static constexpr EventKinds kInterests{EventKind::emitted, EventKind::stopped, EventKind::restarted};
  /// Of the `emitted` events, observe() needs only those with such a record.
  static bool reads_record(const RecordType& kind) { return is_kind_among<FaultInjected>(kind); }

  /// A view of the run's timeline, or a separate timeline if `facts` has none. Borrows what `facts` refers to.
  explicit FaultTimeline(const RunFacts& facts);
  /// A separate timeline. Borrows the roster.
  explicit FaultTimeline(const Roster& roster) : roster_(&roster) {}

  /// Returns true if the event is a host going down or up, or an injected fault. Other events are ignored.
  bool observe(const Event& event) {
    // This applies to nearly all events.
    if (event.kind == EventKind::emitted && !event.record->as<FaultInjected>()) return false;
    return record(event);
  }

  const Roster& roster() const { return *roster_; }
  bool down(AgentId id, Time at) const { return was_down(id, {at, at + Duration{1}}); }
  /// The agent is not down, and still has its first Standing. Outcomes select agents by that.
  bool live(AgentId id, Time at) const { return roster_->cooperative_at(id, at) && !down(id, at); }
  /// True if the agent is down at `end` through a fault that outlasts a run which ends then. An absence whose time
  /// the scenario does not state, as under churn, is not such a fault.
  bool is_down_for_good(AgentId id, Time end) const;
  bool was_down(AgentId id, TimeWindow during) const;
  /// True if it was down for another cause than a pause, which loses nothing.
  bool lost_inputs(AgentId id, TimeWindow during) const;
  /// Returns the part of the window for which the agent was paused.
  Duration time_paused(AgentId id, TimeWindow during) const;
  /// The start of the uninterrupted period that contains `at`; kNever if the agent is down at that time.
  Time up_since(AgentId id, Time at) const;
  /// True if the agent restarted without its state within the window.
  bool lost_state(AgentId id, TimeWindow during) const;
  /// True if one part of the agent lost its state within the window; see loses_state_in().
  bool lost_state(AgentId id, TimeWindow during, StateOwner owner) const;
  /// The agent's downtimes in the order of their starts. Periods with different causes can overlap.
  std::span<const Downtime> downtimes(AgentId id) const;
  /// The part of them that can touch the window; see DowntimeLog::around(). Its cost does not grow with the run, so use
  /// it for a question about each event or unit of work.
  std::span<const Downtime> downtimes(AgentId id, TimeWindow around) const { return log_of(id).around(around); }
  const DowntimeLog& log_of(AgentId id) const;
  /// The impairments that have had an effect, in the order of their first effects.
  std::span<const Impairment> impairments(AgentId id) const;

  /// True if the event reports a restart without state.
  static bool loses_state(const Event& event);

 private:
  bool record(const Event& event);
  void begin_crash(const Event& event);
  void begin_pause(const Event& event);
  void note_impairment(const Event& event);
  void end(AgentId id, Downtime::Cause cause, Time at, FaultEffect restart);

  const Roster* roster_;
  const FaultTimeline* shared_ = nullptr;  ///< The run's timeline, if this is a view.
  std::map<AgentId, DowntimeLog> downtimes_;
  std::map<AgentId, std::vector<Impairment>> impairments_;
  /// The planned faults, by agent and position, that have been considered for `impairments_`.
  std::set<std::pair<AgentId, std::size_t>> noticed_;
};

}  // namespace conclave
