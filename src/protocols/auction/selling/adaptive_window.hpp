// Decides how long an auctioneer with `shortest_window` waits for bidders that have not answered.
//
// Bids reserve their bidders, so a market that waits out `bid_window` for each crashed bidder or lost message sells one
// task per window. But a missing answer may only be slow. The auctioneer therefore shortens its wait only after several
// full windows have passed in vain, so delays alone never cost a bid. It then allows for the slowest recent answer,
// including those that came too late.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>

#include "core/ids.hpp"
#include "core/options/time_window.hpp"
#include "core/time.hpp"

namespace conclave {

class AdaptiveWindow {
 public:
  explicit AdaptiveWindow(Duration shortest) : shortest_(shortest) {}

  /// `bidding` runs from the call to its published deadline.
  void note_call(std::uint64_t auction, TimeWindow bidding) {
    while (!calls_.empty() && calls_.begin()->second.until < bidding.from) calls_.erase(calls_.begin());
    calls_.emplace(auction, bidding);

    // The period also ends by time, because a busy market makes many calls before a slow answer can arrive.
    if (++calls_in_period_ < kCallsPerPeriod || bidding.from < period_ends_) return;
    slowest_before_ = slowest_;
    slowest_ = {};
    calls_in_period_ = 0;
    period_ends_ = bidding.until;
  }
  void note_answer(std::uint64_t auction, AgentId bidder, Time now) {
    const auto call = calls_.find(auction);
    if (call == calls_.end() || !call->second.contains(now)) return;

    const Duration taken = now - call->second.from;
    slowest_.any = std::max(slowest_.any, taken);
    if (taken <= shortest_)
      streaks_.erase(bidder);
    else if (streaks_[bidder].extend(auction, taken) >= kSteadyAnswers)
      slowest_.steady = std::max(slowest_.steady, taken);
  }
  /// A full window has ended with some answers missing.
  void note_wait_in_vain() { waits_in_vain_++; }

  /// True if the auctioneer waits only for length().
  bool is_shortened() const { return waits_in_vain_ >= kWaitsInVain; }
  /// The time from a call by which all answers are expected. A delay beyond the estimate may be random, so it gets a
  /// wide margin, unless one bidder has had that same delay several times in a row.
  Duration length() const {
    const Duration slowest = std::max(slowest_.any, slowest_before_.any);
    const Duration expected = std::max({shortest_, slowest_.steady, slowest_before_.steady});
    return std::max(shortest_, slowest + slowest / 4) + 2 * std::max(Duration(), slowest - expected);
  }

 private:
  static constexpr std::uint64_t kWaitsInVain = 3;
  static constexpr std::uint64_t kCallsPerPeriod = 32;
  static constexpr std::uint64_t kSteadyAnswers = 4;
  static constexpr std::int64_t kSteadyWithinOneIn = 32;

  struct SlowestAnswers {
    Duration any{};
    Duration steady{};
  };
  /// The latest answers of one bidder that took nearly the same time.
  struct Streak {
    Duration first{};
    std::uint64_t last_auction = 0;
    std::uint64_t answers = 0;

    /// Returns the new length. A duplicate does not count.
    std::uint64_t extend(std::uint64_t auction, Duration taken) {
      if (std::chrono::abs(taken - first) > first / kSteadyWithinOneIn) *this = {taken, auction, 1};
      if (auction != last_auction) answers++;
      last_auction = auction;
      return answers;
    }
  };

  const Duration shortest_;
  /// The bidding period of each recent auction, by its number. It is kept at least until its deadline.
  std::map<std::uint64_t, TimeWindow> calls_;
  /// The streak of each bidder whose latest answer took longer than `shortest_`.
  std::map<AgentId, Streak> streaks_;
  /// The slowest answers of the current period.
  SlowestAnswers slowest_;
  /// The slowest answers of the previous period.
  SlowestAnswers slowest_before_;
  std::uint64_t calls_in_period_ = 0;
  Time period_ends_;
  std::uint64_t waits_in_vain_ = 0;
};

}  // namespace conclave
