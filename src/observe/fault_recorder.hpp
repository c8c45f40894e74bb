// The one observer of a run that records its faults. Checkers and outcomes read its records through RunFacts::faults.
#pragma once

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

/// Subscribe it after its readers are constructed, and ahead of them, so that their queries include the current event.
class FaultRecorder final : public Observer {
 public:
  /// Borrows the roster.
  explicit FaultRecorder(const Roster& roster) : timeline_(roster) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  void observe(const Event& event) override { timeline_.observe(event); }

  const FaultTimeline& timeline() const { return timeline_; }

 private:
  FaultTimeline timeline_;
};

}  // namespace conclave
