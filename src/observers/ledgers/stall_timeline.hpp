// When benign faults kept each agent from acting on time. A stall is a downtime or a slowed step, followed by the steps
// that work off the inputs that waited meanwhile. Only faults that were injected count, not planned ones.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "core/checker.hpp"
#include "core/estimate.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

/// A slowed step is reported at its end, so queries are exact only after finish().
class StallTimeline {
 public:
  /// A view of the run's stalls, or a separate timeline if `facts` has no recorder.
  explicit StallTimeline(const RunFacts& facts);
  /// A view of `shared`, or a separate timeline if that is null.
  StallTimeline(const RunFacts& facts, StallTimeline* shared)
      : roster_(facts.roster), estimate_(facts.estimate), faults_(facts), shared_(shared) {}

  /// The events that an observer must pass to observe().
  EventKinds interests() const {
    if (shared_) return FaultTimeline::kInterests;
    for (const AgentId agent : AgentRange{AgentId{0}, roster_.size()})
      if (roster_.fault_class(agent) == FaultClass::benign)
        return FaultTimeline::kInterests | EventKinds{EventKind::started, EventKind::requested, EventKind::delivered,
                                                      EventKind::timer, EventKind::worked};
    return FaultTimeline::kInterests;
  }

  /// Whether observe() needs records of this kind. Any record ends a step of an agent that may stall.
  bool reads_record(const RecordType& kind) const {
    return FaultTimeline::reads_record(kind) || interests().contains(EventKind::delivered);
  }
  /// Whether observe() needs the deliveries and timers of this agent, which it does if the agent may become faulty.
  bool follows_agent(AgentId agent) const {
    return !shared_ && (!roster_.planned_faults(agent).empty() || roster_.fault_class(agent) == FaultClass::benign);
  }

  /// Returns false only for the records that a protocol emits.
  bool observe(const Event& event) {
    const bool fault = faults_.observe(event);
    if (shared_) return fault || event.kind != EventKind::emitted;
    if (event.kind == EventKind::emitted) {
      on_emitted(event);
      return fault;
    }

    if (event.kind == EventKind::stopped) {
      cut_step(event.agent, event.time);
    } else if (event.kind == EventKind::restarted || roster_.fault_class(event.agent) == FaultClass::benign) {
      begin_step(event.agent, event.time);
    }
    return true;
  }

  void finish(Time end) {
    if (shared_) return shared_->finish(end);
    for (const auto& [agent, steps] : agents_) cut_step(agent, end);
  }

  const FaultTimeline& faults() const { return faults_; }

  /// The duration of the step that emitted the event if it was slowed, and otherwise 0. Requires the latest event.
  Duration slowdown(const Event& event) const {
    if (shared_) return shared_->slowdown(event);
    const auto steps = agents_.find(event.agent);
    return steps != agents_.end() && steps->second.slowed ? event.time - steps->second.begun : Duration::zero();
  }

  bool stalled(AgentId agent, TimeWindow during) const { return next_stall(agent, during.from).overlaps(during); }

  /// The first time from `from` on at which the agent is not stalled; kNever if there is none.
  Time next_on_time(AgentId agent, Time from) const {
    for (TimeWindow stall; (stall = next_stall(agent, from)).contains(from);) from = stall.until;
    return from;
  }

  /// Returns the part of the period for which the agent was not stalled.
  Duration time_unstalled(AgentId agent, TimeWindow period) const {
    Duration total{};
    for (Time at = next_on_time(agent, period.from); at < period.until;) {
      const Time until = std::min(next_stall(agent, at).from, period.until);
      total += until - at;
      at = next_on_time(agent, until);
    }
    return total;
  }

  /// True if the agent can follow all rounds of bidding in this period, which the guarantees of rounds assume.
  bool follows_rounds(AgentId agent, TimeWindow period) const {
    return !AgentExcuses(roster_).for_work(agent, {kStartOfRun, period.until}) && !stalled(agent, period);
  }

 private:
  static constexpr Duration kInstant{1};
  static constexpr std::uint64_t kHeaderBytes = 256;  ///< An ordinary message has no more beside its payload.

  /// The latest step of an agent, and its stalls so far.
  struct Steps {
    Duration cost{};  ///< The duration of an ordinary step.
    Time begun{};
    bool ended = true;
    bool slowed = false;
    bool behind = false;             ///< The step followed a stall without a break.
    std::vector<TimeWindow> stalls;  ///< They are ascending and disjoint, and do not include the downtimes.

    void add_stall(Time from, Time last) {
      if (stalls.empty() || stalls.back().until < from) stalls.push_back({from, from});
      stalls.back().until = std::max(stalls.back().until, last + kInstant);
    }
  };

  /// The earliest stall or downtime that ends after `at`; it begins at kNever if there is none.
  TimeWindow next_stall(AgentId agent, Time at) const {
    if (shared_) return shared_->next_stall(agent, at);
    TimeWindow next{kNever, kNever};
    if (const auto steps = agents_.find(agent); steps != agents_.end()) {
      const std::vector<TimeWindow>& stalls = steps->second.stalls;
      const auto found = std::ranges::partition_point(stalls, [&](TimeWindow one) { return one.until <= at; });
      if (found != stalls.end()) next = *found;
    }

    for (const Downtime& down : faults_.downtimes(agent, {at, kNever})) {
      if (down.window.from >= next.from) break;
      if (down.window.until > std::max(at, down.window.from)) next = down.window;
    }
    return next;
  }

  void begin_step(AgentId agent, Time now) {
    const auto [found, first] = agents_.try_emplace(agent);
    Steps& steps = found->second;
    if (first) {
      const AgentsEstimate costs = estimate_.of(roster_.group_of(agent).agents);
      const std::uint64_t largest = estimate_.of({AgentId{0}, roster_.size()}).payload_bytes;
      steps.cost = costs.handling_of(largest + kHeaderBytes) + costs.verify + costs.sign;
    }

    const Time previous = now - steps.cost - kInstant;
    steps.begun = now;
    steps.ended = steps.slowed = false;
    steps.behind = stalled(agent, {previous, now + kInstant});
    if (steps.behind) steps.add_stall(previous + kInstant, now);
  }

  void on_emitted(const Event& event) {
    const auto found = agents_.find(event.agent);
    if (found == agents_.end()) return;
    Steps& steps = found->second;

    const FaultEffect effect = fault_effect(event);
    const bool slowed = effect == FaultEffect::slowed, recovered = is_process_restart(effect);
    if (slowed || recovered || (steps.behind && !steps.ended)) steps.add_stall(steps.begun, event.time);
    steps.slowed = steps.slowed || slowed;
    steps.ended = !recovered;  // A restart is reported before the protocol has handled it.
  }

  /// A step whose end is never seen may have been slowed if it began within the window of `slow`.
  void cut_step(AgentId agent, Time now) {
    const auto found = agents_.find(agent);
    if (found == agents_.end() || found->second.ended) return;
    Steps& steps = found->second;
    steps.ended = true;
    for (const PlannedFault& planned : roster_.planned_faults(agent))
      if (benign_fault(planned.behaviour) == BenignFault::slowness && planned.window.contains(steps.begun))
        steps.add_stall(steps.begun, now);
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  FaultTimeline faults_;
  StallTimeline* shared_;
  std::map<AgentId, Steps> agents_;
};

}  // namespace conclave
