// The rates that congested replicas have reported to a client. A rate counts only if no quorum can avoid such a link,
// so that neither one slow replica nor the Byzantine ones can delay the client's retries.
//
// Only a `bandwidth` fault that is not permanent causes hints, and a partition or a crash causes none. Clients that are
// embedded in another protocol get none either.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/stake.hpp"
#include "core/units.hpp"
#include "words/consensus/congestion.hpp"

namespace conclave {

class CongestionHints {
 public:
  /// If the client `trusts_replicas`, a quorum is a majority, and the hint of the replica that gives the results
  /// suffices.
  CongestionHints(Stake stake, bool trusts_replicas) : stake_(std::move(stake)), trusts_replicas_(trusts_replicas) {}

  /// A rate of zero withdraws the replica's hint.
  void on_hint(Time now, std::uint32_t replica, Bandwidth rate) {
    CONCLAVE_ASSERT(replica < stake_.members());
    std::erase_if(hints_, [&](const Hint& hint) { return hint.replica == replica; });
    if (rate.bits_per_second > 0)
      hints_.insert(std::ranges::upper_bound(hints_, rate, {}, &Hint::rate), {replica, rate, now});
  }
  void on_result(std::uint32_t replica) {
    if (trusts_replicas_) leader_ = replica;
  }

  /// The lowest rate that counts now, or zero if there is none.
  Bandwidth rate(Time now) const {
    const std::uint64_t dispensable = trusts_replicas_ ? (stake_.total() - 1) / 2 : stake_.most_faulty();
    std::uint64_t weight = 0;
    for (const Hint& hint : hints_) {
      if (now - hint.received_at >= CongestionHint::kLifetime) continue;
      weight += stake_.weight(hint.replica);
      if (weight > dispensable || leader_ == hint.replica) return hint.rate;
    }
    return {0};
  }

 private:
  struct Hint {
    std::uint32_t replica;
    Bandwidth rate;
    Time received_at;
  };

  Stake stake_;
  bool trusts_replicas_;
  std::optional<std::uint32_t> leader_;
  /// Each replica has at most one hint, and the lowest rate comes first.
  std::vector<Hint> hints_;
};

}  // namespace conclave
