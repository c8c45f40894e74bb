// The options that decide whether calls get past the rate limits that have refused them in a run.
#pragma once

#include <set>
#include <utility>

#include "core/results/run_cause.hpp"
#include "observers/ledgers/models/providers.hpp"

namespace conclave {

class RateLimitOptions {
 public:
  /// Borrows the roster.
  explicit RateLimitOptions(const RunFacts& facts);

  /// Requires an emitted event.
  void observe(const Event& event);
  /// Returns options such as `retries` and `pace`, or none if the reason is no limit on a rate.
  CauseOptions of(CallResult reason) const;

 private:
  const Roster& roster_;
  ProviderGroups providers_;
  /// The first agents of each group of callers and each group of providers whose agents get its calls in turn.
  std::set<std::pair<AgentId, AgentId>> rotating_;
  std::set<CallResult> without_retry_time_;
  std::set<CallResult> with_ignored_retry_time_;
  bool refusals_counted_ = false;
};

}  // namespace conclave
