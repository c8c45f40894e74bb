#include "protocols/consensus/pacing.hpp"

#include <numeric>

#include "core/backoff.hpp"
#include "protocols/consensus/client/options.hpp"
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

Duration sum_of_grown_timeouts(Duration timeout, Factor factor, std::uint64_t failures, Duration most) {
  Duration sum{};
  for (; failures > 0; failures--) {
    timeout = std::min(grown_timeout(timeout, factor, 1), most);
    sum = std::min(sum + timeout, kLongestDuration);
  }
  return sum;
}

namespace {

constexpr std::uint64_t kLeaderTimePerRelayTime = 10;

bool is_recipient(const Recipients& to, AgentId peer) {
  return to.as_list() ? std::ranges::binary_search(*to.as_list(), peer) : to.as_range().contains(peer);
}

}  // namespace

void SendHistory::record(const View& view, const Outbox& out) {
  bool link_is_idle = !view.has_connections() && view.sent_until <= view.now;
  for (const Effect& effect : out.effects()) {
    const auto* send = std::get_if<Send>(&effect);
    if (!send) continue;

    if (std::exchange(link_is_idle, false)) sends_.clear();
    if (sends_.size() == 2 * kSendsKept) sends_.erase(sends_.begin(), sends_.begin() + kSendsKept);
    sends_.push_back({view.now, std::max(view.sent_until, view.now), *send});
  }
}

bool SendHistory::queued(const View& view, AgentId peer, Time sent_at, Bandwidth link) const {
  if (view.has_connections()) {
    std::uint64_t held = view.queued_bytes(peer);
    for (auto sent = sends_.rbegin(); held > 0 && sent != sends_.rend() && sent->at > sent_at; ++sent)
      if (is_recipient(sent->send.to, peer)) held -= std::min(held, sent->send.body->encode().wire_bytes());
    return held > 0;
  }

  // A message that is about to leave says nothing about a loss before it, and repeating it delays nothing.
  const Time soon = view.now + std::chrono::milliseconds(1);
  if (view.sent_until <= soon) return false;

  const auto last = std::find_if(sends_.rbegin(), sends_.rend(), [&](const Sent& sent) { return sent.at <= sent_at; });
  if (last == sends_.rend()) return false;
  std::uint64_t bytes = 0;
  for (auto sent = last; sent != sends_.rend() && sent->link_free == last->link_free; ++sent)
    bytes += sent->send.body->encode().wire_bytes() * sent->send.to.count(view.self);
  return soon < last->link_free + AgentsEstimate{.bandwidth = link}.transmission(bytes);
}

RetransmitPacing::RetransmitPacing(RetransmitMode mode, Duration period, const Deployment& deployment,
                                   const Group& replicas)
    : paced_(mode == RetransmitMode::paced), replicas_(replicas.agents.count), period_(period) {
  if (paced_) {
    const PathEstimate path = deployment.estimate.between(deployment.group.agents, replicas.agents);
    usual_bandwidth_ = path.bandwidth;
    connection_bytes_ = bytes_on_connection(path, period_ / 2);
    // Clients count the retries of all sessions themselves.
    if (deployment.group.name == replicas.name) share_ = path.shared.each_sender;
  }
  limit_rate({0});

  const ClientLoad load = client_load(deployment, replicas);
  sessions_ = load.sessions;
  sessions_max_ = std::max(load.sessions_max, load.sessions);

  // After a failover, each client retries about once a second until it knows the leader.
  const double retries_per_s = std::min(load.arrivals_per_s, static_cast<double>(client_count(deployment, replicas)));
  const double utilisation = retries_per_s * seconds(duplicate_cost(deployment, replicas)) * replicas_;
  if (paced_) relay_one_in_ = std::max<std::uint64_t>(static_cast<std::uint64_t>(10 * utilisation), 1);
}

void RetransmitPacing::limit_rate(Bandwidth rate) {
  bandwidth_ = rate.bits_per_second > 0 ? std::min(rate, usual_bandwidth_) : usual_bandwidth_;
  small_bytes_ = bytes_within(narrower(bandwidth_, share_), period_ / 50) / replicas_;
  answer_bytes_ = std::min(bytes_within(bandwidth_, period_ / 2), connection_bytes_);
}

void RetransmitPacing::set_timer(TimerKey key, Duration after, Outbox& out) const {
  if (paced_) {
    out.set_timer_after_send(key, after);
  } else {
    out.set_timer(key, after);
  }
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
  const Duration on_link = AgentsEstimate{.bandwidth = narrower(bandwidth_, share_)}.transmission(bytes);
  return std::max(period_, std::min(doubled, repeated(on_link, 10)));
}

bool RetransmitPacing::relays(const View& view, std::uint64_t request_bytes) const {
  const std::uint64_t copies = std::max<std::uint64_t>(answer_bytes_ / 5 / sessions_ / request_bytes, 2);
  if (relay_one_in_ > 1 && relay_one_in_ > replicas_ / copies) return view.random.below(relay_one_in_) == 0;
  return copies >= replicas_ || view.random.below(replicas_) < copies;
}

RelayBudget::RelayBudget(RetransmitMode mode, Duration burst, const Deployment& deployment)
    : credit_(repeated(burst, kLeaderTimePerRelayTime)) {
  const Group& replicas = deployment.group;
  const auto chooses_followers = [&](const Group* clients) {
    const std::optional<ClientOptions> options = client_options_of(deployment.estimate, *clients);
    return options && (options->ask == Asked::nearest || options->ask == Asked::spread);
  };

  if (mode == RetransmitMode::paced &&
      std::ranges::none_of(deployment.estimate.groups_naming(deployment.roster, replicas), chooses_followers))
    interval_ = repeated(duplicate_cost(deployment, replicas), kLeaderTimePerRelayTime * (replicas.agents.count - 1));
}

bool RelayBudget::take(Time now) {
  if (interval_ > Duration::zero() && earned_at_ > now + credit_) return false;
  earned_at_ = std::max(earned_at_, now) + interval_;
  return true;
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

Duration retry_period(Duration timeout, std::optional<Duration> resend, const Deployment& deployment) {
  constexpr Duration kPlainPeriod = std::chrono::seconds(1);
  if (!resend || *resend >= timeout / 2) return timeout;
  const AgentRange replicas = deployment.group.agents;
  const Duration round_trip = deployment.estimate.between(replicas, replicas).round_trip();
  return std::min(timeout, std::max({2 * *resend, kPlainPeriod, repeated(round_trip, 2)}));
}

PeerRotation::PeerRotation(std::uint32_t count) : count_(std::max<std::uint32_t>(count, 1)) {
  // Steps of the golden ratio spread any number of successive positions evenly.
  stride_ = std::max<std::uint64_t>(count_ * 618 / 1000, 1);
  while (std::gcd(stride_, count_) != 1) stride_++;
}

}  // namespace conclave
