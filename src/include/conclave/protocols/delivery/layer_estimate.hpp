// The figures of a deployment from which delivery layers derive their timers.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/estimates/flow_queues.hpp"
#include "core/estimates/message_flows.hpp"
#include "core/roster.hpp"

namespace conclave {

/// A layer does not know whom the protocol inside will address, so all figures are for the worst peer of the run.
/// They leave out the holds of layers, because a layer's own messages, such as acknowledgements, are not held.
class LayerEstimate {
 public:
  explicit LayerEstimate(const Deployment& deployment);

  const FlowQueues& queues() const { return queues_; }
  const PathEstimate& path() const { return path_; }
  /// The size of a message with the largest payload of any workload.
  std::uint64_t message_bytes() const { return message_.bytes; }

  /// The time for a small message and its reply on idle links. No reply can be expected sooner. One step of the
  /// receiver handles the message and sends the reply, and the sender's steps lie outside its timer.
  Duration round_trip() const {
    PathEstimate links = path_;
    links.senders.handling = links.receivers.handling = Duration::zero();
    return std::min(links.round_trip() + path_.receivers.handling, kLongestDuration);
  }
  /// The time until the reply to a message that is queued with `messages` - 1 others of the largest payload. The
  /// other active senders may have as many on the links that they share.
  Duration round_trip_behind(std::uint64_t messages) const;
  /// The time until the reply to a message of the largest payload that waits in one of the queues().
  Duration round_trip_after(Duration queue) const;

 private:
  PathEstimate path_;
  MessageEstimate message_;
  FlowQueues queues_;
};

/// The largest `buffer` of an ordering layer.
inline constexpr std::uint32_t kOrderBufferMax = 1u << 20;

/// Derives an ordering layer's `buffer`.
inline void derive_order_buffer(std::uint32_t& buffer, const Deployment& deployment, const Derivation& derivation) {
  derive_buffer("buffer", buffer, kOrderBufferMax, deployment, derivation);
}

/// Derives an ordering layer's `again`: the interval of its declarations and queries.
inline void derive_again(Duration& again, const Deployment& deployment, Derivation& derivation) {
  derivation.at_least("again", again, repeated(LayerEstimate(deployment).round_trip_behind(1), 2));
}

}  // namespace conclave
