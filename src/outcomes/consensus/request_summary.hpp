// The workload's view of a consensus run: its requests, counted and timed from the moment they are offered.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/packed_table.hpp"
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
    std::uint64_t client, read, number;
    Time at;
    Duration latency, wait;
  };

  /// The layer `committed` emits nothing when it hands a request to its client. That a request has waited for a session
  /// shows only in that it is issued directly after another one has completed.
  struct LayerClient {
    std::optional<std::uint64_t> freed;  ///< the number of the event that has last freed a session
    std::uint64_t waited = 0;
    bool commits = false;
  };

  void observe_layer_client(const Event& event);
  /// The issued requests whose latency lacks their wait for a session.
  std::uint64_t unmeasured_waits() const;
  void list_units(Time end, const WorkAccount::Visit& visit) const;
  DurationSummary latency_of(bool reads) const;
  nlohmann::ordered_json settled_json(Time end) const;

  const Roster& roster_;
  RequestLedger ledger_;
  OfferLog offers_;
  ServedRequests served_;
  PackedTable<Completed> completed_;  ///< in the order of time
  Duration worst_{};
  std::map<AgentId, LayerClient> layer_clients_;
  WorkAccount account_;
};

}  // namespace conclave
