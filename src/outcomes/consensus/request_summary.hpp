// The workload's view of a consensus run: its requests, counted and timed from the moment they are offered.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "observe/consensus/request_ledger.hpp"

namespace conclave {

class RequestSummary {
 public:
  explicit RequestSummary(const RunFacts& facts) : ledger_(facts) {}

  /// Takes the events of RequestLedger::kInterests.
  void observe(const Event& event);

  const FaultTimeline& timeline() const { return ledger_.timeline(); }
  WorkCount work(Time end) const;
  /// From the offer to the result; null if no request has completed.
  nlohmann::ordered_json latency_json() const;
  /// From the offer until the client issued it, for the same requests.
  nlohmann::ordered_json wait_json() const;
  /// The same as latency_json(), for the reads or for the writes alone.
  nlohmann::ordered_json latency_json(bool reads) const;
  std::uint64_t reads_completed() const;
  /// For the console; empty if no request has completed.
  std::string latency_text() const;
  /// The causes that lie with the clients.
  std::vector<std::string> causes(Time end) const;

 private:
  std::vector<Duration> latencies_of(bool reads) const;

  RequestLedger ledger_;
  std::vector<Duration> latencies_;
  std::vector<Duration> waits_;
  std::vector<bool> reads_;  ///< which of them are reads
};

}  // namespace conclave
