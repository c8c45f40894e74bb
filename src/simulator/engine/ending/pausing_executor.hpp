// An executor around another one, which pauses it for the looks of an EndRule and for the samples of usage.
#pragma once

#include <cstdint>
#include <memory>

#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/engine/executor.hpp"

namespace conclave {

class UsageSampler;

class PausingExecutor final : public Executor {
 public:
  /// Borrows all arguments but `inner`. Each pointer may be null. Unless `ends`, the run continues when the rule would
  /// end it.
  PausingExecutor(std::unique_ptr<Executor> inner, Simulation& simulation, EndRule* rule, UsageSampler* sampler,
                  TellerThread* aside, bool ends);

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
  /// Returns false if the inner executor has stopped before the horizon.
  bool advance(Time horizon);
  void pause();
  void look();
  void look_at(Time wanted);
  PendingInputs pending_inputs(Time now) const;

  const std::unique_ptr<Executor> inner_;
  Simulation& simulation_;
  EndRule* const rule_;
  UsageSampler* const sampler_;
  TellerThread* const aside_;
  const bool ends_;
  /// The length of a window of the windowed executor. Pauses lie between windows, also if the exact executor runs.
  const Duration window_;
  const std::optional<Time> platform_changes_;
  Time next_look_ = kNever;
  Time next_sample_ = kNever;
};

}  // namespace conclave
