// What a checker or an outcome asks the run beyond its events. The context travels in RunFacts, so it also reaches a
// component that another one holds. Constructors call the functions at the end, which also accept facts without a run.
//
// An observer keeps each Subscription as a member. Without a run, as in unit tests, the functions return defaults and
// subscribe nothing.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/end_demand.hpp"
#include "observers/ledgers/staged_healing.hpp"
#include "observers/ledgers/subscribers.hpp"

namespace conclave {

class ComputationReader;

/// The times that follow from the scenario, and that no event tells.
struct RunTimes {
  /// The periods in which a fault that ends within the run is active. They ascend, and do not overlap.
  std::vector<TimeWindow> temporary_faults{};
  Time warm_up_end = kStartOfRun;  ///< The value of `over_time.after`.
  /// The earliest time from which a checker of this family counts a bound that it computes itself.
  std::function<Time(std::string_view family)> start_of_own_bound = [](std::string_view) { return kStartOfRun; };
};

/// The observers that the engine calls outside the events.
struct RunListeners {
  Subscribers<ComputationReader*> computations;
  Subscribers<std::function<void()>> idle_end;
};

/// The context of one check or outcome, or of one of its instances. A subscription may outlive it.
class RunContext {
 public:
  /// Borrows its arguments. The context drops all demands if `demand` is null.
  RunContext(const RunTimes& times, RunListeners& listeners, JointDemand* demand, JointDemand::Waits waits)
      : times_(times), listeners_(listeners), demand_(demand), waits_(waits) {}

  const RunTimes& times() const { return times_; }
  Subscription hold_open(const EndDemand& demand);
  Subscription follow(ComputationReader& reader);
  Subscription on_idle_end(std::function<void()> listener);

 private:
  const RunTimes& times_;
  RunListeners& listeners_;
  JointDemand* demand_;
  JointDemand::Waits waits_;
};

/// See RunTimes for these two.
std::span<const TimeWindow> temporary_faults_of(const RunFacts& facts);
Time warm_up_end_of(const RunFacts& facts);

/// Returns the time from which a checker of this family counts a bound that it computes itself.
StagedHealing staged_healing_of(const RunFacts& facts, std::string_view family);
/// Returns the facts for such a checker, whose `heal_at` is the last of those stages.
RunFacts facts_for_own_bound(const RunFacts& facts, std::string_view family);

/// Lets the demand keep the run going. Borrows it until the subscription ends.
Subscription hold_open(const RunFacts& facts, const EndDemand& demand);
/// Gives the reader the engine's notes on computations. Borrows it until the subscription ends.
Subscription follow_computations(const RunFacts& facts, ComputationReader& reader);
/// Calls the listener if the run ends idle, while its agents still exist. Others read RunEnd::idle.
Subscription on_idle_end(const RunFacts& facts, std::function<void()> listener);

}  // namespace conclave
