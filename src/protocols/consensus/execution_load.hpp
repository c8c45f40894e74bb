// What requests cost the executors of a group with `execution`, for the timers of replicas and clients.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/groups/execution.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

/// All times are zero for a group without `execution`.
class ExecutionLoad {
 public:
  /// Each request has so many `transactions`.
  ExecutionLoad(const NetworkEstimate& estimate, const Group& replicas, std::uint64_t transactions = 1)
      : section_(execution_of(estimate, replicas).value_or(ExecutionSection())) {
    section_.per_request = repeated(section_.per_request, transactions);
    if (section_.per_block == Duration::zero()) return;

    batch_ = std::max(configured_option<std::uint32_t>(estimate, replicas, "batch").value_or(1), 1U);
    if (replica_traits(replicas).rotates_leader) return;
    // A fixed leader proposes each request as it comes, unless the lag makes it wait.
    small_blocks_ =
        section_.lag ? configured_option<std::uint32_t>(estimate, replicas, "pipeline").value_or(1) : UINT32_MAX;
  }

  const ExecutionSection& section() const { return section_; }
  /// The executor's time for one request of a full block.
  Duration request_cost() const { return section_.per_request + section_.per_block / batch_; }
  /// The part of that time in which the replica orders nothing.
  Duration ordering_cost() const { return section_.lag ? request_cost() : Duration::zero(); }
  /// The time until all of this many open requests are executed.
  Duration latency(std::uint64_t open) const {
    return section_.cost(std::min(open, small_blocks_ + (open + batch_ - 1) / batch_), open);
  }

 private:
  ExecutionSection section_;
  std::uint32_t batch_ = 1;
  std::uint64_t small_blocks_ = 1;  ///< The blocks that can be under way before the others fill up.
};

}  // namespace conclave
