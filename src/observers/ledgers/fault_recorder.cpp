#include "observers/ledgers/fault_recorder.hpp"

#include "observers/ledgers/stall_timeline.hpp"

namespace conclave {

FaultRecorder::FaultRecorder(const Roster& roster) : timeline_(roster) {}

FaultRecorder::~FaultRecorder() = default;

EventKinds FaultRecorder::interests() const {
  return FaultTimeline::kInterests | (cuts_ ? CutTimeline::kInterests : EventKinds{}) |
         (stalls_ ? stalls_->interests() : EventKinds{});
}

bool FaultRecorder::reads_record(const RecordType& kind) const {
  return FaultTimeline::reads_record(kind) || (stalls_ && stalls_->reads_record(kind));
}

bool FaultRecorder::follows_agent(AgentId agent) const {
  return stalls_ && stalls_->follows_agent(agent);
}

void FaultRecorder::observe(const Event& event) {
  timeline_.observe(event);
  if (cuts_) cuts_->observe(event);
  if (stalls_ && event.kind != EventKind::dropped) stalls_->observe(event);
}

CutTimeline& FaultRecorder::cuts() {
  return cuts_ ? *cuts_ : cuts_.emplace(timeline_);
}

StallTimeline& FaultRecorder::stalls(const RunFacts& facts) {
  if (!stalls_) stalls_ = std::make_unique<StallTimeline>(facts, nullptr);
  return *stalls_;
}

StallTimeline::StallTimeline(const RunFacts& facts)
    : StallTimeline(facts, facts.faults ? &facts.faults->stalls(facts) : nullptr) {}

}  // namespace conclave
