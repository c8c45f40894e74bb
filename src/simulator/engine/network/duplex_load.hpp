// Finds out whether a half-duplex link has carried more than it can. A copy gets its times when it is queued, so
// messages that come in later cannot delay it, and a long queue then overlaps with them.
#pragma once

#include <algorithm>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

/// An overload that saves less than this time or this share is too small for a warning. The models that share a link
/// differ from each other by as much.
inline constexpr Duration kOverloadTimeLeast = std::chrono::milliseconds(10);
inline constexpr double kOverloadLeast = 1.05;

class DuplexLoad {
 public:
  /// Adds messages of either direction, which occupy the link for `busy` between `begins` and `ends`.
  void add(Time begins, Time ends, Duration busy) {
    CONCLAVE_ASSERT(begins <= ends && busy >= Duration::zero());
    if (begins >= begins_ + busy_) restart(begins);
    begins_ = std::min(begins_, begins);
    ends_ = std::max(ends_, ends);
    busy_ = std::min(busy_ + busy, kFarFuture - kStartOfRun);
  }

  /// Ends the busy period, because the link has drained or has lost its queue.
  void restart(Time now) {
    worst_ = overload();
    begins_ = ends_ = now;
    busy_ = {};
  }

  /// The highest load of a busy period as a multiple of the capacity, or 0 if none was overloaded.
  double overload() const {
    const Duration length = std::max(ends_ - begins_, Duration(1));
    if (busy_ - length < kOverloadTimeLeast) return worst_;
    const double load = seconds(busy_) / seconds(length);
    return load < kOverloadLeast ? worst_ : std::max(worst_, load);
  }

 private:
  Time begins_{};
  Time ends_{};
  Duration busy_{};
  double worst_ = 0;
};

}  // namespace conclave
