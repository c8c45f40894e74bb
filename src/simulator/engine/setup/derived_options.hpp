// The protocols and layers of a scenario with the options that follow from its platform (core/derivation.hpp).
//
// The run's scenario.yaml records these options, and so reproduces the fingerprint. If a timer that the user has set is
// too short, a warning names a value that suffices between the most distant agents, but leaves no room for faults, loss
// or jitter. Beyond the formulas in their descriptions, the families derive their options as follows.
//
// Consensus. In a view, the leader receives the requests that arrive together and proposes them, and the replicas vote,
// sign and sync their disks. With a `lag`, the view includes the execution of its batch; the client's `retry` and the
// bound of `progress` allow for the executor's queue in any case. A fixed limit could cap the throughput while the
// links are idle, so `batch`, PBFT's `pipeline`, and Raft's limits on entries and appends are derived too. A client
// that retries every second would hide a failover of 200 ms. Its `retry` therefore follows the replicas' timeout up to
// 1 s, and is longer only if the latency or the queue of many clients needs it.
//
// Delivery. Retransmission timers allow for the farthest agent, the queue that the workload can cause there, the syncs
// of a durable layer, and a retransmission of TCP.
//
// Auctions and hierarchies. Timers allow for the longest queue of auctions, or that at the root's link or processor.
// Transfers count if they can hold a heartbeat up for more than two of its periods.
//
// Gossip. The estimate of a protocol above a dissemination layer, such as `coded`, allows for the additional hops and
// copies.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/estimate.hpp"
#include "simulator/engine/setup/derived_sets.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class DerivedOptions {
 public:
  /// The scenario is borrowed.
  explicit DerivedOptions(const Scenario& scenario) : scenario_(scenario) {}

  /// Runs the hooks of all groups, once. Throws PlatformError if a component rejects its derived options. The estimate
  /// must outlive the stacks.
  void derive(const NetworkEstimate& estimate);

  /// The stack of the group at this position. Requires derive().
  const DerivedStack& stack(std::size_t group) const;
  /// The stack of one of that group's agents, which `per_agent` can make another one.
  const DerivedStack& stack(std::size_t group, AgentId id) const;
  /// Works as NetworkEstimate::options() does.
  const Value* find(std::string_view group, std::string_view component) const;
  /// The warnings and notes of the components' hooks, and the notes about long timers.
  const Advisories& advisories() const { return advisories_; }
  /// The scenario's resolved form with the derived values. Requires derive().
  Value resolved() const;

 private:
  /// Removes the notes from this position on that the faults of the group make needless.
  void remove_needless_notes(std::size_t first, const Group& group);

  const Scenario& scenario_;
  std::vector<DerivedStack> stacks_;         ///< the list is empty until the stacks of all groups are derived
  std::map<std::size_t, DerivedSets> sets_;  ///< The key is the position of a group with `per_agent`.
  Advisories advisories_;
};

}  // namespace conclave
