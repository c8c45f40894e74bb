// The bursts of several segments that one agent has sent into the core links.
//
// The last segment of such a burst can lag behind the time for which it occupies a link, so a later short message could
// overtake it. A receiver keeps bursts in order, but not the copies of a batch, which therefore wait until this is
// clear.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

class LongBursts {
 public:
  void enter() { in_core_++; }
  /// A burst has passed its last core link, and no message that is sent from `clear_at` on can overtake it.
  void leave(Time clear_at) {
    CONCLAVE_ASSERT(in_core_ > 0);
    in_core_--;
    clear_at_ = std::max(clear_at_, clear_at);
  }
  bool are_clear_at(Time sent) const { return in_core_ == 0 && clear_at_ <= sent; }

 private:
  std::uint64_t in_core_ = 0;
  Time clear_at_{};
};

}  // namespace conclave
