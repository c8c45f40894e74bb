// Collects during a run what its critical paths need: the engine's steps, the stages of units, and the lost messages.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/results/result_detail.hpp"
#include "simulator/run/waits/measured_waits.hpp"
#include "simulator/run/waits/step_forecast.hpp"

namespace conclave {

class WorkLedger;
struct RunOptions;

class WaitMeter final : public Observer {
 public:
  /// Returns a meter that it has added to the options, or null if nothing reads the waits. Searches do not come here,
  /// and the runs of sweeps and tests omit the results that no path names.
  static std::unique_ptr<WaitMeter> subscribe(const ResultDetail& detail, const RunFacts& facts, RunOptions& options);

  EventKinds interests() const override { return {EventKind::emitted, EventKind::dropped}; }
  bool reads_record(const RecordType& kind) const override;
  bool follows_agent(AgentId) const override { return false; }
  void observe(const Event& event) override;

  /// Finds the paths of the ledger's work, and shows them to the PathReaders. The paths belong to the meter, and borrow
  /// the scenario, the facts and the ledger's accounts.
  std::shared_ptr<const MeasuredWaits> conclude(const Scenario& scenario, const RunFacts& facts,
                                                const WorkLedger& ledger);

 private:
  struct RecordReaders {
    std::uint32_t tag;
    std::vector<StageTracker*> trackers;
  };

  std::span<StageTracker* const> readers_of(const RecordType& type);
  void limit_steps(const RunFacts& facts, RunOptions& options);

  StepLog steps_;
  std::optional<StepForecast> forecast_;  ///< It is empty if the steps have no limit.
  LossLog losses_;
  std::vector<std::unique_ptr<StageTracker>> trackers_;
  std::vector<RecordReaders> record_readers_;  ///< A run has few kinds of records that a tracker reads.
  std::vector<PathReader*> readers_;
  std::unique_ptr<RunPaths> paths_;
};

}  // namespace conclave
