// The sum of the times that copies have waited. An overloaded sender can reach centuries, so the sum saturates.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/time.hpp"

namespace conclave {

class WaitTotal {
 public:
  static constexpr Duration kMost = kFarFuture.time_since_epoch();

  /// The total of a broadcast whose first copy waits for `first`, and each further one `turn` longer.
  /// No copy waits longer than `longest`, when an outage discards it or the run ends.
  static Duration of_broadcast(std::int64_t copies, Duration first, Duration turn, Duration longest) {
    __extension__ using Wide = __int128;
    if (longest <= Duration::zero()) return {};

    Wide leaving = copies;
    if (first > longest) {
      leaving = 0;
    } else if (leaving * turn.count() > (longest - first).count()) {
      leaving = (longest - first) / turn + 1;
    }

    const Wide total =
        leaving * first.count() + leaving * (leaving - 1) / 2 * turn.count() + (copies - leaving) * longest.count();
    return Duration(static_cast<std::int64_t>(std::min<Wide>(total, kMost.count())));
  }

  /// Requires a wait of at most kMost. That of a copy which departs after the run's end is negative, and adds nothing.
  void add(Duration wait) { total_ = std::min(total_ + std::max(wait, Duration::zero()), kMost); }
  Duration total() const { return total_; }

 private:
  Duration total_{};
};

}  // namespace conclave
