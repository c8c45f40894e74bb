// The results of each rule of `messages`. Receipts and latencies are known only for messages that events name.
//
// Best-effort copies count neither in the outcome's `unsettled`, `attempts` and `latency_ns`, nor as in flight.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "core/checker.hpp"
#include "core/statistics/percentile.hpp"
#include "core/summary_figures.hpp"
#include "observers/ledgers/delivery/message_work.hpp"

namespace conclave {

class RuleResults {
 public:
  /// Borrows the work.
  RuleResults(const RunFacts& facts, const MessageWork& work);

  /// False if the scenario has no rules.
  bool applies() const { return !counts_.empty(); }
  EventKinds interests() const { return applies() ? EventKinds{EventKind::emitted, EventKind::sent} : EventKinds{}; }
  static bool reads_record(const RecordType& kind);
  void observe(const Event& event);

  /// A list with one entry for each rule.
  nlohmann::ordered_json value() const;
  void summarise(SummaryFigures& figures) const;

 private:
  struct Counts {
    std::uint64_t messages = 0;
    std::uint64_t copies = 0;
    std::uint64_t transmissions = 0;
  };
  struct Receipts {
    bool is_known = false;  ///< an event has named a message of the rule
    DurationSummary latency;
  };

  std::vector<Receipts> receipts() const;

  const MessageWork* work_;
  std::vector<Counts> counts_;  ///< one entry for each rule
};

}  // namespace conclave
