// The figures of a deployment from which delivery layers derive their timers.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/roster.hpp"

namespace conclave {

/// A layer does not know whom the protocol inside will address, so all figures are for the worst peer of the run.
/// They leave out the holds of layers, because a layer's own messages, such as acknowledgements, are not held.
class LayerEstimate {
 public:
  explicit LayerEstimate(const Deployment& deployment)
      : path_(deployment.estimate.unheld().between(deployment.group.agents, everyone(deployment))),
        message_{.bytes = path_.receivers.payload_bytes + kHeaderBytes, .signatures = 1},
        burst_(burst_of(deployment)) {}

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
  /// other senders may have as many on the links that they share.
  Duration round_trip_behind(std::uint64_t messages) const {
    return std::max(path_.all_at_once().broadcast(message_, messages), path_.fan_in(message_, messages)) +
           path_.reversed().message();
  }
  /// The time until the reply from an agent to which all others have just sent a message. The queue of a periodic
  /// workload must drain within one period, which bounds this figure if the agents do not in fact share a receiver.
  Duration round_trip_after_fan_in(std::uint64_t messages_each = 1) const {
    const AgentsEstimate& all = path_.receivers;
    const Duration queued = round_trip_behind((std::max(all.count, 2u) - 1) * messages_each);
    const bool periodic = all.requests > all.count;
    return periodic ? std::min(queued, round_trip_behind(1) + all.every) : queued;
  }
  /// The messages that one request of the workload causes at once.
  std::uint64_t burst() const { return burst_; }

 private:
  static constexpr std::uint64_t kHeaderBytes = 128;

  static std::uint64_t burst_of(const Deployment& deployment) {
    const Value* traffic =
        deployment.estimate.options(deployment.group.name, ProtocolCatalog::built_in_name("traffic"));
    const Value* burst = traffic ? traffic->find("burst") : nullptr;
    Diagnostics none;
    return burst ? std::max(ParamType<std::uint32_t>::read(*burst, none).value_or(1), 1u) : 1;
  }

  PathEstimate path_;
  MessageEstimate message_;
  std::uint64_t burst_;
};

/// Derives an ordering layer's `again`: the interval of its declarations and queries.
inline void derive_again(Duration& again, const Deployment& deployment, Derivation& derivation) {
  derivation.at_least("again", again, repeated(LayerEstimate(deployment).round_trip_behind(1), 2));
}

}  // namespace conclave
