// The one observer of a run that records its faults. Checkers and outcomes read its records through RunFacts::faults.
//
// Checkers that each reconstructed the faults would disagree. If they read the scenario's plan, a fault that never
// touched the run could turn a failure into a pass. So this observer sees each event first. A pause enters the timeline
// when it holds back an input, and a partition or link outage when it drops a message. From then on the plan supplies
// its links and its period, because dropped messages show only the links that a protocol happened to use.
// tests/cli/faults/excuses_test.py requires that a fault that changes no message and no step changes no verdict.
//
// An excuse is an upper bound on what a fault can have caused, so some are generous. A second run without the fault
// would show its effect exactly, but doubles the cost, and diverges at the first random choice that differs. A driver
// without a recorder, such as a unit test, gives each checker a timeline of its own.
//
// A partition, a link outage or a pause is an excuse only if it has dropped or held back an input. If a run ends during
// a `slow` fault, the auction checkers assume that a last step without events was slowed, which favours the protocol.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/connectivity.hpp"
#include "observers/ledgers/cut_timeline.hpp"

namespace conclave {

class StallTimeline;

/// Subscribe it after its readers are constructed, and ahead of them, so that their queries include the current event.
/// Cuts and stalls need many more events, so they are recorded only if a reader has asked for them by then.
class FaultRecorder final : public Observer {
 public:
  /// Borrows the roster.
  explicit FaultRecorder(const Roster& roster);
  FaultRecorder(const FaultRecorder&) = delete;
  FaultRecorder& operator=(const FaultRecorder&) = delete;
  ~FaultRecorder() override;

  EventKinds interests() const override;
  bool reads_record(const RecordType& kind) const override;
  bool follows_agent(AgentId agent) const override;
  void observe(const Event& event) override;

  const FaultTimeline& timeline() const { return timeline_; }
  Connectivity& connectivity() { return connectivity_; }
  CutTimeline& cuts();
  bool records_cuts() const { return cuts_.has_value(); }
  /// Requires the facts that point to this recorder.
  StallTimeline& stalls(const RunFacts& facts);

  /// Asks for schedule(), which also has the cuts that drop no message. It needs no events.
  void keep_schedule() { keeps_schedule_ = true; }
  bool keeps_schedule() const { return keeps_schedule_; }
  void set_schedule(std::shared_ptr<const CutSchedule> schedule) { schedule_ = std::move(schedule); }
  /// Requires keep_schedule(). Returns null before the run begins, and if it has no cuts.
  const CutSchedule* schedule() const { return schedule_.get(); }

 private:
  FaultTimeline timeline_;
  Connectivity connectivity_{timeline_};
  std::optional<CutTimeline> cuts_;
  std::unique_ptr<StallTimeline> stalls_;
  bool keeps_schedule_ = false;
  std::shared_ptr<const CutSchedule> schedule_;
};

/// Returns null if the driver has no recorder.
inline const Connectivity* connectivity_of(const RunFacts& facts) {
  return facts.faults ? &facts.faults->connectivity() : nullptr;
}

/// For an observer that reads the cuts: the run's recorder, or one of its own if the driver has none.
class CutsView {
 public:
  explicit CutsView(const RunFacts& facts)
      : own_(facts.faults ? nullptr : std::make_unique<FaultRecorder>(facts.roster)),
        cuts_((own_ ? *own_ : *facts.faults).cuts()) {}

  /// Takes the events of FaultTimeline::kInterests and CutTimeline::kInterests, and ignores others.
  void observe(const Event& event) {
    if (own_) own_->observe(event);
  }
  const CutTimeline& operator*() const { return cuts_; }
  const CutTimeline* operator->() const { return &cuts_; }

 private:
  std::unique_ptr<FaultRecorder> own_;
  const CutTimeline& cuts_;
};

}  // namespace conclave
