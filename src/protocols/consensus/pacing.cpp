#include "protocols/consensus/pacing.hpp"

#include <numeric>

#include "core/backoff.hpp"
#include "protocols/consensus/client_load.hpp"

namespace conclave {

RetransmitPacing::RetransmitPacing(RetransmitMode mode, Duration period, const Deployment& deployment,
                                   const Group& replicas)
    : paced_(mode == RetransmitMode::paced),
      replicas_(replicas.agents.count),
      period_(period),
      bandwidth_(paced_ ? deployment.estimate.between(deployment.group.agents, replicas.agents).bandwidth
                        : Bandwidth{0}),
      small_bytes_(bytes_within(bandwidth_, period / 50) / replicas_),
      answer_bytes_(bytes_within(bandwidth_, period / 2)) {
  const ClientLoad load = client_load(deployment, replicas);
  sessions_ = load.sessions;
  sessions_max_ = std::max(load.sessions_max, load.sessions);
}

void RetransmitPacing::set_timer(TimerKey key, Duration after, Outbox& out) const {
  paced_ ? out.set_timer_after_send(key, after) : out.set_timer(key, after);
}

Duration RetransmitPacing::transmission(std::uint64_t bytes) const {
  return AgentsEstimate{.bandwidth = bandwidth_}.transmission(bytes);
}

bool RetransmitPacing::congested(const View& view, std::uint64_t more_bytes) const {
  return paced_ && view.backlog() + transmission(more_bytes) > period_ / 2;
}

Duration RetransmitPacing::backoff(std::uint64_t attempts, std::uint64_t bytes) const {
  constexpr std::uint64_t kDoublingsMost = 30;
  const Duration doubled = backed_off(period_, attempts, kDoublingsMost);
  return std::max(period_, std::min(doubled, repeated(transmission(bytes), 10)));
}

bool RetransmitPacing::relays(const View& view, std::uint64_t request_bytes) const {
  const std::uint64_t copies = std::max<std::uint64_t>(answer_bytes_ / 5 / sessions_ / request_bytes, 2);
  return copies >= replicas_ || view.random.below(replicas_) < copies;
}

void RecentAnswers::note(const View& view, AgentId peer, std::uint64_t position, std::uint64_t bytes,
                         const RetransmitPacing& pacing) {
  if (!pacing.fits_packet(bytes))
    answers_[peer] = {position, view.now + pacing.transmission(bytes) + pacing.period() / 2};
}

bool RecentAnswers::covers(const View& view, AgentId peer, std::uint64_t position) const {
  const auto answer = answers_.find(peer);
  return answer != answers_.end() && answer->second.position == position && view.now < answer->second.until;
}

PeerRotation::PeerRotation(std::uint32_t count) : count_(std::max<std::uint32_t>(count, 1)) {
  // Steps of the golden ratio spread any number of successive positions evenly.
  stride_ = std::max<std::uint64_t>(count_ * 618 / 1000, 1);
  while (std::gcd(stride_, count_) != 1) stride_++;
}

}  // namespace conclave
