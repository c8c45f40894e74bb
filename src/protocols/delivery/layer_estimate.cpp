#include "protocols/delivery/layer_estimate.hpp"

#include <algorithm>

namespace conclave {

LayerEstimate::LayerEstimate(const Deployment& deployment)
    : path_(deployment.estimate.unheld().between(deployment.group.agents, everyone(deployment))),
      message_(enveloped_payload(path_.receivers.payload_bytes)),
      queues_(flow_queues(deployment.roster, deployment.estimate)) {}

Duration LayerEstimate::round_trip_behind(std::uint64_t messages) const {
  // Shared links are only as busy as the flows make them, and at most as if all agents sent at once.
  const Duration sending = std::min(path_.all_at_once().broadcast(message_, messages),
                                    path_.broadcast(message_, messages) + repeated(queues_.shared, messages));
  return std::max(sending, path_.fan_in(message_, messages)) + path_.reversed().message();
}

Duration LayerEstimate::round_trip_after(Duration queue) const {
  return std::min(path_.round_trip(message_) + queue, kLongestDuration);
}

}  // namespace conclave
