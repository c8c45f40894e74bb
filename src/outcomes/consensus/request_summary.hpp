// The workload's view of a consensus run: its requests, counted and timed from the moment they are offered.
#pragma once

#include <cstdint>
#include <deque>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "observe/consensus/request_ledger.hpp"
#include "observe/offer_log.hpp"
#include "observe/work_account.hpp"

namespace conclave {

class RequestSummary {
 public:
  explicit RequestSummary(const RunFacts& facts);

  /// Takes the events of RequestLedger::kInterests.
  void observe(const Event& event);

  const FaultTimeline& timeline() const { return ledger_.timeline(); }
  const WorkAccount& account() const { return account_; }
  /// Adds the latencies of all requests, of reads and of writes, the wait in the client, and the settled throughput.
  void add_figures(nlohmann::ordered_json& out, Time end) const;
  /// For the console; empty if no request has completed.
  std::string latency_text(Time end) const;
  /// The causes that lie with the clients.
  std::vector<std::string> causes(Time end) const;

 private:
  struct Completed {
    AgentId client;
    bool read;
    std::uint64_t number;
    Time offered, issued, at;
  };

  void list_units(Time end, const WorkAccount::Visit& visit) const;
  DurationSummary latency_of(bool reads) const;
  nlohmann::ordered_json settled_json(Time end) const;

  const Roster& roster_;
  RequestLedger ledger_;
  OfferLog offers_;
  ServedRequests served_;
  std::deque<Completed> completed_;  ///< in the order of time
  Duration worst_{};
  WorkAccount account_;
};

}  // namespace conclave
