// The size of the batches that suits a replica's own transport. It is the usual size until a timeout expires while the
// transport is slow. It then follows the transport until that is healthy again. Without the timeout, a slow replica
// whose batches arrive in time would lose throughput.
#pragma once

#include <cstdint>
#include <memory>

#include "core/estimate.hpp"
#include "core/estimates/relay_estimate.hpp"

namespace conclave {

/// The values of LinkQueueView::reduced_rate() and ConnectionsView::excess_loss().
struct TransportReading {
  Bandwidth reduced_rate{0};
  double excess_loss = 0;

  bool is_healthy() const { return reduced_rate.bits_per_second == 0 && excess_loss == 0; }
};

class BatchSizer {
 public:
  struct Rules {
    std::uint64_t usual_bytes = 0;
    /// The time in which a batch must reach all replicas.
    Duration time{};
    PathEstimate peers{};
    std::shared_ptr<const BulkEstimate> bulk{};  ///< It is large, and null unless a layer relays large broadcasts.
  };
  explicit BatchSizer(const Rules& rules);

  /// Returns true if the size has left or reached the usual one, or has halved or doubled since it last returned true.
  bool observe(TransportReading reading, bool has_timed_out);

  bool follows_transport() const { return follows_transport_; }
  /// At least 1, and at most the usual size.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t usual_bytes() const { return rules_->usual_bytes; }

 private:
  std::uint64_t suitable_bytes(TransportReading reading) const;

  /// The rules are large and rarely read, so they stay out of the replica's cache lines.
  std::shared_ptr<const Rules> rules_;
  std::uint64_t bytes_;
  std::uint64_t reported_bytes_;
  bool follows_transport_ = false;
};

}  // namespace conclave
