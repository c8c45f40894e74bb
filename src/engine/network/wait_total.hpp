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
  static Duration of_broadcast(std::int64_t copies, Duration first, Duration turn) {
    __extension__ using Wide = __int128;
    const Wide total = Wide{copies} * first.count() + Wide{copies} * (copies - 1) / 2 * turn.count();
    return Duration(static_cast<std::int64_t>(std::min<Wide>(total, kMost.count())));
  }

  /// Requires a wait of at most kMost.
  void add(Duration wait) { total_ = std::min(total_ + wait, kMost); }
  Duration total() const { return total_; }

 private:
  Duration total_{};
};

}  // namespace conclave
