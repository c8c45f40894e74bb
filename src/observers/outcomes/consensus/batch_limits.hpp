// The periods in which the transport of replicas was too slow for their usual batches.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "core/event.hpp"
#include "core/results/run_cause.hpp"
#include "words/consensus/congestion.hpp"

namespace conclave {

class BatchLimits {
 public:
  explicit BatchLimits(const RunFacts& facts) : roster_(facts.roster), estimate_(facts.estimate) {}

  void observe(const Event& event, const BatchLimitChanged& change);
  /// One note for each group that has reduced its batches, or whose fixed size was too large.
  std::vector<Advisory> notes() const;
  /// The settings that would have suited the slow transport, for a run with undone work.
  RunCauses causes() const;

 private:
  struct Reduction {
    Time from{};
    Time last_change_at{};
    BatchLimitChanged smallest{};
    std::set<AgentId> replicas{};
    /// The replicas that have not returned to the usual size.
    std::set<AgentId> still_reduced{};
  };

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  /// The key is the first agent of a group.
  std::map<AgentId, Reduction> groups_;
};

}  // namespace conclave
