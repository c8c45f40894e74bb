// Predicts when the messages that a layer queues will have left the agent's link. The view reports the send buffer as
// of the start of a step; the messages of the current step are added at the bandwidth of the access link.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/protocol.hpp"

namespace conclave {

class Departures {
 public:
  /// For an ideal link, on which sending takes no time.
  Departures() = default;
  explicit Departures(const Deployment& deployment)
      : link_(deployment.estimate.of(deployment.group.agents)),
        header_bytes_(kEnvelopeBytes +
                      deployment.estimate.between(deployment.group.agents, deployment.group.agents).header_bytes) {}

  /// The encoded size of a message, simulated payload included.
  std::uint64_t size_of(const Record& body) {
    thread_local Encoding scratch;  // A buffer for each agent would have left the cache.
    scratch.bytes.clear();
    scratch.filler = 0;
    body.type->encode(body, scratch);
    return scratch.wire_bytes();
  }

  /// Queues a message with a body of this size, and returns when its last bit leaves.
  Time queue(const View& view, std::uint64_t bytes) {
    queued_bytes_ += bytes + header_bytes_;
    return view.now + view.backlog() + link_.transmission(queued_bytes_);
  }

  /// Must be called at the end of each step in which a message was queued.
  void end_step() { queued_bytes_ = 0; }

 private:
  static constexpr std::uint64_t kEnvelopeBytes = 48;

  AgentsEstimate link_;
  std::uint64_t header_bytes_ = 0;
  std::uint64_t queued_bytes_ = 0;  ///< The bytes that the current step has queued.
};

}  // namespace conclave
