// The tasks of continuous CBBA as units of work, with their totals and the causes of those that are not done.
#pragma once

#include <cstdint>
#include <functional>

#include "core/results/run_cause.hpp"
#include "observers/ledgers/auction/bundle_stream_log.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

class BundleStreamTasks {
 public:
  struct Totals {
    std::uint64_t tasks = 0, taken = 0, twice = 0, done = 0, reallocated = 0, repeated_executions = 0;
    Millionths value = 0, done_value = 0;
  };
  /// The cause's text completes "3 tasks ", and is empty for a task that is done or in progress.
  using Visit = std::function<void(const RunCause& cause, const WorkUnit& unit)>;

  /// Borrows the timeline.
  BundleStreamTasks(const RunFacts& facts, const FaultTimeline& faults)
      : roster_(facts.roster),
        members_(facts.roster, kBundleWork),
        faults_(faults),
        log_(facts.roster),
        offers_(facts, faults) {}

  /// Takes the events of OfferLog::kInterests, after the timeline has seen them. Returns true for an emitted event of a
  /// group that allocates continuously.
  bool observe(const Event& event);

  bool empty() const { return log_.groups().empty(); }
  Totals totals(Time end) const;
  void each(Time end, const Visit& visit) const;

 private:
  RunCause cause_of(const BundleStreamLog::Task& task, Time end, WorkUnit& unit) const;

  const Roster& roster_;
  const ServingAgents members_;
  const FaultTimeline& faults_;
  BundleStreamLog log_;
  OfferLog offers_;
};

}  // namespace conclave
