// A client's knowledge of its requests at replicas that all propose. Each replica has its own queue, so the requests in
// a short one overtake those in a long one, which shows no loss.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/estimate.hpp"
#include "core/time.hpp"

namespace conclave {

class ReplicaQueues {
 public:
  ReplicaQueues(std::uint32_t replicas, Duration retry)
      : patience_(repeated(retry, kPatienceInRetries)), lengths_(replicas), served_(replicas) {}

  void sent(std::uint32_t rank) { lengths_[rank]++; }
  void refused(std::uint32_t rank) { lengths_[rank]--; }
  void timed_out(std::uint32_t rank) {
    lengths_[rank]--;
    disturbed_ = true;
  }
  void completed(std::uint32_t rank, Time sent_at, Time now) {
    lengths_[rank]--;
    served_[rank] = Served{sent_at, now};
  }

  /// True from the first timeout on. Until then, taking turns keeps the queues even.
  bool disturbed() const { return disturbed_; }
  /// The client's open requests, by rank.
  const std::vector<std::uint32_t>& lengths() const { return lengths_; }
  /// True if the replica's queue moves, and has not yet reached a request that was sent at this time.
  bool holds(std::uint32_t rank, Time sent_at, Time now) const {
    const std::optional<Served>& last = served_[rank];
    return last && last->sent_at <= sent_at && now - std::max(last->completed_at, sent_at) < patience_;
  }

 private:
  struct Served {
    Time sent_at;
    Time completed_at;
  };

  /// A client sees only its own share of a queue, so a moving one can bring no result for longer than `retry`.
  static constexpr std::uint64_t kPatienceInRetries = 3;

  Duration patience_;
  std::vector<std::uint32_t> lengths_;
  /// The request that each replica has completed last, by rank.
  std::vector<std::optional<Served>> served_;
  bool disturbed_ = false;
};

}  // namespace conclave
