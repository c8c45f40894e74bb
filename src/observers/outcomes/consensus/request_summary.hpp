// The workload's view of a consensus run: its requests, counted and timed from the moment they are offered.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/results/run_cause.hpp"
#include "core/summary_figures.hpp"
#include "observers/ledgers/consensus/request_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {

class RequestSummary {
 public:
  explicit RequestSummary(const RunFacts& facts) : roster_(facts.roster), work_(facts) {}

  /// Takes the events of RequestLedger::kInterests.
  void observe(const Event& event) { work_.observe(event); }
  bool reads_record(const RecordType& kind) const { return work_.reads_record(kind); }

  const FaultTimeline& timeline() const { return work_->timeline(); }
  const WorkAccount& account() const { return work_->account(); }
  /// Adds the latencies of all requests, of reads and of writes, the wait in the client, and the settled throughput.
  void add_figures(nlohmann::ordered_json& out, Time end) const;
  /// Adds the latencies to the console's summary, unless no request has completed.
  void add_latencies(SummaryFigures& figures, Time end) const;
  /// The causes that lie with the clients.
  RunCauses causes(Time end) const;

 private:
  using Completed = RequestWork::Completed;

  /// The kind of work of which the completed requests are only bundles; empty if any of them is not.
  std::string_view bundled_work() const;
  DurationSummary latency_of(bool reads) const;
  nlohmann::ordered_json settled_json(Time end) const;

  const Roster& roster_;
  WorkView<RequestWork> work_;
};

}  // namespace conclave
