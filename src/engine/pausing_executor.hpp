// An executor around another one, which pauses it for the looks of an EndRule.
#pragma once

#include <cstdint>
#include <memory>

#include "engine/end_rule.hpp"
#include "engine/executor.hpp"

namespace conclave {

class PausingExecutor final : public Executor {
 public:
  /// Borrows all but `inner`. `aside` may be null. Unless `ends`, the run continues when the rule would end it.
  PausingExecutor(std::unique_ptr<Executor> inner, Simulation& simulation, EndRule& rule, TellerThread* aside,
                  bool ends);

  void run_until(Time horizon) override;
  void finished(Ticket ticket, Time at, bool completed, std::uint64_t flops_left) override {
    inner_->finished(ticket, at, completed, flops_left);
  }
  void conclude() override { inner_->conclude(); }
  Time now() const override { return inner_->now(); }
  bool interrupted() const override { return inner_->interrupted(); }
  bool has_activities() const override { return inner_->has_activities(); }
  Time last_event() const override { return inner_->last_event(); }
  const TrunkLoads& trunk_loads() override { return inner_->trunk_loads(); }

 private:
  /// False if the inner executor has stopped before the horizon.
  bool advance(Time horizon);
  void look();
  void pause_at(Time wanted);
  PendingInputs pending_inputs(Time now) const;

  const std::unique_ptr<Executor> inner_;
  Simulation& simulation_;
  EndRule& rule_;
  TellerThread* const aside_;
  const bool ends_;
  const Duration window_;  ///< pauses lie between the windows of the windowed executor, also if the exact one runs
  const std::optional<Time> platform_changes_;
};

}  // namespace conclave
