// The bits of one copy as they reach a link, where that link or the sender's has a limit.
//
// A rate can change while the copy arrives. Its time is then divided into periods in which both rates are constant.
// The bits of a period use the link's idle time in that period, and those that find none move on to the next. So no bit
// crosses at a rate that ended before the bit had arrived.
#pragma once

#include <cstdint>

#include "simulator/engine/network/downlink.hpp"
#include "simulator/engine/network/link_rate.hpp"

namespace conclave {

/// How the links before the receiver's deliver a copy.
struct Feed {
  Duration lasts{};  ///< The time from the copy's first bit to its last.
  /// When the first bit left the sender, if the sender's rate changed during the copy. Otherwise it is kNever.
  Time uneven_since = kNever;

  bool is_even() const { return uneven_since == kNever; }
  bool operator==(const Feed&) const = default;
};

class Inflow {
 public:
  struct Passed {
    Time through;   ///< When the link has carried the whole copy.
    Duration busy;  ///< The time for which the copy occupies the link.
  };

  /// `sender` is the rate of the sender's link, which matters only if the feed is uneven.
  Inflow(std::uint64_t bytes, Time first_bit, const Feed& feed, const LinkRate& sender)
      : bytes_(bytes), first_bit_(first_bit), feed_(feed), sender_(sender) {}

  std::uint64_t bytes() const { return bytes_; }
  Time first_bit() const { return first_bit_; }
  /// When an idle link of this rate has carried the whole copy.
  Time last_bit(const LinkRate& rate) const;

  /// Lets the link accept the copy, as Downlink::pass() does. Requires that the feed has ended by `now`.
  Passed pass(Downlink& link, const LinkRate& rate, Time now, Duration reach) const;

 private:
  bool keeps_one_rate(const LinkRate::Period& first, Time until) const;
  Passed pass_in_periods(Downlink& link, const LinkRate& rate, Time now, Duration reach) const;
  Time next_change_of_feed(Time after) const;
  /// The parts of a byte that arrive between two times within the feed.
  std::uint64_t parts_fed(Time from, Time until) const;

  std::uint64_t bytes_;
  Time first_bit_;
  Feed feed_;
  LinkRate sender_;
};

}  // namespace conclave
