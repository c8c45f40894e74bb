#include "protocols/consensus/pacing.hpp"

#include <numeric>

#include "core/backoff.hpp"
#include "protocols/consensus/client_load.hpp"

namespace conclave {

Duration grown_timeout(Duration timeout, Factor factor, std::uint64_t failures) {
  __extension__ using Wide = unsigned __int128;
  constexpr auto kLongest = static_cast<Wide>(kLongestDuration.count());
  Wide grown = static_cast<Wide>(timeout.count());
  for (; failures > 0 && factor.millionths > Factor::kOne && grown < kLongest; failures--)
    grown = (grown * factor.millionths + Factor::kOne - 1) / Factor::kOne;
  return Duration(static_cast<std::int64_t>(std::min(grown, kLongest)));
}

namespace {

bool is_recipient(const Recipients& to, AgentId peer) {
  return to.as_list() ? std::ranges::binary_search(*to.as_list(), peer) : to.as_range().contains(peer);
}

}  // namespace

void SendHistory::record(const View& view, const Outbox& out) {
  if (out.empty()) return;
  const bool tcp = view.has_connections();
  if (!tcp && view.sent_until <= view.now) sends_.clear();
  for (const Effect& effect : out.effects()) {
    const auto* send = std::get_if<Send>(&effect);
    if (!send) continue;
    if (sends_.size() == 2 * kSendsKept) sends_.erase(sends_.begin(), sends_.begin() + kSendsKept);
    sends_.push_back({view.now, view.sent_until, send->to, tcp ? send->body : nullptr});
    if (!tcp) return;  // one entry stands for the step
  }
}

bool SendHistory::queued(const View& view, AgentId peer, Time sent_at) const {
  const auto later = std::ranges::upper_bound(sends_, sent_at, {}, &Sent::at);
  if (!view.has_connections()) return (later == sends_.end() ? view.sent_until : later->link_free) > view.now;
  std::uint64_t held = view.queued_bytes(peer);
  for (auto sent = sends_.end(); held > 0 && sent != later;)
    if (is_recipient((--sent)->to, peer)) held -= std::min(held, sent->body->encode().wire_bytes());
  return held > 0;
}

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

void RetransmitPacing::broadcast_again(const View& view, AgentRange peers, const RecordPtr& message, Time sent_at,
                                       Outbox& out) const {
  if (!view.has_connections()) {  // the answer is the same for all peers
    if (!queued(view, peers.first, sent_at)) out.broadcast(peers, message);
    return;
  }
  std::vector<AgentId> receivers;
  for (const AgentId peer : peers)
    if (peer != view.self && !queued(view, peer, sent_at)) receivers.push_back(peer);
  if (receivers.size() == Recipients::range(peers).count(view.self)) return out.broadcast(peers, message);
  if (!receivers.empty()) out.multicast(std::move(receivers), message);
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
    answers_[peer] = {position, view.now + pacing.transmission(bytes) + pacing.period() / 2, view.now};
}

bool RecentAnswers::covers(const View& view, AgentId peer, std::uint64_t position) const {
  const auto answer = answers_.find(peer);
  return answer != answers_.end() && answer->second.position == position && view.now < answer->second.until;
}

bool RecentAnswers::withholds(const View& view, AgentId peer, std::uint64_t position,
                              const RetransmitPacing& pacing) const {
  if (pacing.congested_to(view, peer) || covers(view, peer, position)) return true;
  const auto answer = answers_.find(peer);
  return answer != answers_.end() && answer->second.position == position &&
         pacing.queued(view, peer, answer->second.sent_at);
}

PeerRotation::PeerRotation(std::uint32_t count) : count_(std::max<std::uint32_t>(count, 1)) {
  // Steps of the golden ratio spread any number of successive positions evenly.
  stride_ = std::max<std::uint64_t>(count_ * 618 / 1000, 1);
  while (std::gcd(stride_, count_) != 1) stride_++;
}

}  // namespace conclave
