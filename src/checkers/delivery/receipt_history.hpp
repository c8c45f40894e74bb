// The receipts of one agent. They tell a message that waits behind older ones from a lost one.
#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <vector>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

/// Keeps at most one receipt for each awaited message, and the latest one.
class ReceiptHistory {
 public:
  /// Messages must be awaited in the order of their submission.
  void await(Time submitted) { awaited_.insert(awaited_.end(), submitted); }

  /// Takes the receipt of an awaited message.
  void add(Time submitted, Time received) {
    const auto message = awaited_.find(submitted);
    CONCLAVE_ASSERT(message != awaited_.end());
    awaited_.erase(message);
    while (!receipts_.empty() && receipts_.back().submitted >= submitted) receipts_.pop_back();
    if (!receipts_.empty() && !awaits_between(receipts_.back().submitted, submitted)) receipts_.pop_back();
    receipts_.push_back({submitted, received});
    newest_ = std::max(newest_, submitted);
  }

  /// True if the agent has ever received a message that was submitted after this time.
  bool has_newer(Time submitted) const { return newest_ > submitted; }

  /// For an awaited message: the last receipt of one that was submitted no later, or kStartOfRun if there is none.
  Time last_of_older(Time submitted) const {
    CONCLAVE_ASSERT(awaited_.contains(submitted));
    const auto newer = std::ranges::upper_bound(receipts_, submitted, {}, &Receipt::submitted);
    return newer == receipts_.begin() ? kStartOfRun : std::prev(newer)->received;
  }

  std::size_t kept_receipts() const { return receipts_.size(); }

 private:
  struct Receipt {
    Time submitted;
    Time received;
  };

  bool awaits_between(Time from, Time until) const {
    const auto next = awaited_.lower_bound(from);
    return next != awaited_.end() && *next < until;
  }

  std::multiset<Time> awaited_;    ///< The submission of each message that has not arrived.
  std::vector<Receipt> receipts_;  ///< Both times ascend.
  Time newest_ = kStartOfRun;
};

}  // namespace conclave
