// A receiver's link must remember its busy intervals for as long as any copy takes to arrive there. Telling each
// receiver of each copy would cost a cache miss, so all links share one bound for the copies that arrive quickly.
#pragma once

#include <algorithm>

#include "core/time.hpp"

namespace conclave {

class ShortArrivals {
 public:
  /// Every link may have to keep a history of this length, which is about that of 1 MB at 1 Gbit/s.
  static constexpr Duration kLimit = std::chrono::milliseconds(10);

  /// Includes the time from a copy's first bit to its last in the bound. Returns false instead if that time is above
  /// the limit. The caller must then tell the receiver, with Downlink::expect().
  bool admit(Duration arriving) {
    if (arriving <= longest_) [[likely]]
      return true;
    if (arriving > kLimit) return false;
    longest_ = arriving;
    return true;
  }
  void merge(const ShortArrivals& other) { longest_ = std::max(longest_, other.longest_); }

  Duration longest() const { return longest_; }

 private:
  Duration longest_{};
};

}  // namespace conclave
