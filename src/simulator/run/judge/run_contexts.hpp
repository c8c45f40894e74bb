// Owns the RunContext of each checker and outcome of one execution, and connects what they subscribe to the engine.
#pragma once

#include <deque>
#include <utility>

#include "core/hosting/work_control.hpp"
#include "observers/ledgers/run_context.hpp"

namespace conclave {

struct RunOptions;

/// It has one entry for each check and each outcome of the whole run, in the order in which they were made.
using EndDemands = std::deque<JointDemand>;

class RunContexts final : private ComputationReader {
 public:
  explicit RunContexts(RunTimes times) : times_(std::move(times)) {}
  RunContexts(const RunContexts&) = delete;
  RunContexts& operator=(const RunContexts&) = delete;

  /// Begins the demand of another check or outcome.
  JointDemand& add_demand() { return demands_.emplace_back(); }
  /// Returns the facts with a new context, whose demands join `demand` unless that is null. They last as long as this
  /// object, because a component may keep a reference to them.
  const RunFacts& add(const RunFacts& facts, JointDemand* demand,
                      JointDemand::Waits waits = JointDemand::Waits::honoured);

  const EndDemands& demands() const { return demands_; }
  /// Names its listeners in the options, which then borrow this object.
  void connect(RunOptions& options);

 private:
  void annotated(Time at, const Record& note) override;
  void computed(Time at, const Record& note, Duration core_time) override;

  const RunTimes times_;
  RunListeners listeners_;
  EndDemands demands_;
  std::deque<RunContext> contexts_;
  std::deque<RunFacts> facts_;
};

}  // namespace conclave
