// Tells a system whose work was all cancelled from a dead one. Neither completes anything, but only the first was still
// working when the last unit was cancelled.
//
// If all sales are withdrawn, no bidder may have executed one of them to its end. A bidder that is up at the last
// withdrawal must also have worked on a task within the second before it. A bid counts too, until a sale has had to be
// called again.
#pragma once

#include <chrono>
#include <cstdint>

#include "core/checker.hpp"

namespace conclave {

/// The name of a verdict's value that only Cancellations::mark() adds.
inline constexpr const char* kAllCancelled = "cancelled";

class Cancellations {
 public:
  /// A worker that has been idle for at most this long still counts as working, because it may be between two tasks.
  static constexpr Duration kIdleMax = std::chrono::seconds(1);

  /// Takes a unit that the checker has counted as excused because its owner has cancelled it.
  void add(bool is_system_working) {
    count_++;
    was_working_ = is_system_working;
  }

  /// Marks a verdict whose cases were all cancelled in a working system.
  Verdict mark(Verdict verdict) const {
    const CaseCounts cases = verdict.cases.value_or(CaseCounts());
    if (was_working_ && cases.excused == count_ && cases.held + cases.violated + cases.undecided == 0)
      verdict.values.emplace_back(kAllCancelled, count_);
    return verdict;
  }

 private:
  std::uint64_t count_ = 0;
  bool was_working_ = false;  ///< at the last cancellation
};

}  // namespace conclave
