// The rule of `stop_early`, for runs whose components have all declared that they are idle when silent
// (run/judge/idle_declarations.hpp). It finds the time from which the run is silent:
//
//   - The workloads have offered everything, there was some work, and none of it is open.
//   - Every fault is over. One without an end never is, except a crash or a host outage that has happened.
//   - No agent has emitted an event for a quiet period, which is much longer after faults.
//   - Meanwhile all pending timers have expired, twice over, and all queues have emptied.
//   - No checker or outcome needs more time.
//
// Checkers and outcomes then conclude at `stop_at`, as if the rest of the run had no events. So no case becomes too
// late to judge, and no rate gets another period.
//
// No rule can see from outside whether a protocol will act again, so a false declaration can hide a failure. Marking
// single timers as heartbeats would not suffice, because a heartbeat also drives failure detection.
//
// The work is known to be over only if each protocol with a workload declares what it `serves`, or marks its work.
// Imperfect clocks and link profiles are never over. The time of the end does not depend on the executor.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "observe/fault_timeline.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/run/judge/run_contexts.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The quiet periods, which a driver can replace if its executions have another time scale than whole runs.
struct SettlingTimes {
  Duration without_faults = std::chrono::seconds(1);
  /// By default 10 s plus the longest duration among the options of the stacks and checks, because a protocol can count
  /// such a time in heartbeats instead of setting a timer for it.
  std::optional<Duration> after_faults{};
  /// When the last fault of an agent or a link is over, if the driver knows that better than the scenario's windows.
  std::optional<Time> faults_end{};
};

/// Subscribe it to the run, and name it as RunOptions::end_rule.
class SettledEnd final : public Observer, public EndRule {
 public:
  /// Borrows the scenario, the demands and what `facts` refers to. `work_settled` says whether there was work, and all
  /// of it has ended. It is called once in a quiet period, so it may list the units.
  SettledEnd(const Scenario& scenario, const RunFacts& facts, const EndDemands& demands,
             std::function<bool()> work_settled, const SettlingTimes& quiet = {});

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  void observe(const Event& event) override;
  Time first_look() const override { return first_look_; }
  std::optional<Time> look(Time now, const PendingInputs& pending) override;
  /// The time of the last emitted event or host outage so far.
  Time last_event() const { return last_event_; }

 private:
  /// What the looks have seen since the last event.
  struct Silence {
    explicit Silence(const PendingInputs& pending) : busy(pending.busy) {}

    std::vector<AgentId> busy;  ///< The agents that were busy at every look.
    bool drained = false;       ///< no message was in flight at some look
    unsigned rounds = 0;        ///< a round lasts until all that was pending at its start has happened
    Time round_ends{};
    Duration longest_round{};
    std::optional<bool> settled;  ///< the answer of is_settled()
  };

  /// Begins another round unless the last one was enough.
  bool has_drained(Time now, const PendingInputs& pending);
  bool is_settled(Time now) const;
  Duration quiet_after_faults() const;

  const Scenario& scenario_;
  const NetworkEstimate& estimate_;
  const EndDemands& demands_;
  FaultTimeline timeline_;
  const std::function<bool()> work_settled_;
  const SettlingTimes quiet_;
  const std::optional<Time> faults_end_;  ///< It is empty if the scenario has no faults.
  const bool unbounded_delays_;           ///< a message can take longer than the network's estimate
  Time first_look_;
  Time last_event_{};
  Time last_look_{};
  std::optional<Silence> silence_;
};

}  // namespace conclave
