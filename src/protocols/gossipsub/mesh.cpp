#include "protocols/gossipsub/mesh.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocols/gossipsub/messages.hpp"
#include "protocols/gossipsub/sampling.hpp"

namespace conclave {

namespace {

/// A longer backoff in a PRUNE is cut to this, or to `prune_backoff` if that is longer.
constexpr Duration kRemoteBackoffMax = std::chrono::hours(1);
/// Keeps the sum of two such counts within Link::silent.
constexpr std::int64_t kHeartbeatsMax = 1 << 29;

/// Returns the number of heartbeats that `duration` takes, rounded up.
std::uint32_t in_heartbeats(Duration duration, const GossipSubOptions& options) {
  return static_cast<std::uint32_t>(std::min((duration - Duration(1)) / options.heartbeat + 1, kHeartbeatsMax));
}

/// Without an overlay, every agent counts as having dialled about half of the others.
bool is_outbound(const GossipSubMesh::Context& context, AgentId peer) {
  const AgentId self = context.view.self;
  if (const Overlay* overlay = context.peers.overlay()) return overlay->dialled(self, peer);
  return (self < peer) == ((index(self) + index(peer)) % 2 == 1);
}

void send_graft(std::vector<AgentId> to, Outbox& out) {
  if (!to.empty()) out.multicast(std::move(to), share(GossipSubGraft{}));
}

}  // namespace

bool GossipSubMesh::contains(AgentId peer) const {
  return std::ranges::binary_search(links_, peer, {}, &Link::peer);
}

bool GossipSubMesh::admit(const Context& context, AgentId peer) {
  if (contains(peer)) {
    heard(peer);
    return true;
  }

  std::erase(lost_, peer);
  const bool full = links_.size() >= context.options.d_high && !is_outbound(context, peer);
  if (full || backs_off(peer, context.view.now)) {
    send_prune(context, {peer});
    return false;
  }

  add(context, peer, 0);
  return true;
}

void GossipSubMesh::on_prune(const Context& context, AgentId peer, Duration backoff) {
  if (std::erase_if(links_, [peer](const Link& link) { return link.peer == peer; }) > 0) changed_ = true;
  std::erase(lost_, peer);
  const Duration longest = std::max(kRemoteBackoffMax, context.options.prune_backoff);
  back_off(peer, context.view.now + std::clamp(backoff, Duration::zero(), longest));
}

void GossipSubMesh::fill(const Context& context) {
  const GossipSubOptions& options = context.options;
  std::vector<AgentId> grafted;
  if (links_.size() < std::min(options.d_low, options.d)) graft(context, options.d - links_.size(), false, grafted);

  const auto outbound = static_cast<std::size_t>(std::ranges::count(links_, true, &Link::outbound));
  if (outbound < options.d_out) graft(context, options.d_out - outbound, true, grafted);

  std::ranges::sort(grafted);
  send_graft(std::move(grafted), context.out);
}

void GossipSubMesh::maintain(const Context& context) {
  // A probe that waits behind this agent's own messages says nothing about its receiver.
  if (context.view.backlog() < context.options.heartbeat) probe(context);
  if (links_.size() > std::max(context.options.d_high, context.options.d)) prune_excess(context);
  fill(context);

  if (std::exchange(changed_, false)) {
    GossipSubMeshChanged event;
    event.peers.reserve(links_.size());
    for (const Link& link : links_) event.peers.push_back(link.peer);
    context.out.emit(std::move(event));
  }
}

void GossipSubMesh::reconnect(const Context& context) {
  std::vector<AgentId> probed = lost_;
  for (Link& link : links_) {
    link.silent = in_heartbeats(context.options.keep_alive, context.options);
    probed.push_back(link.peer);
  }
  std::ranges::sort(probed);
  send_graft(std::move(probed), context.out);
}

void GossipSubMesh::probe(const Context& context) {
  const GossipSubOptions& options = context.options;
  const std::uint32_t idle = in_heartbeats(options.keep_alive, options);
  const std::uint32_t dead = idle + in_heartbeats(options.keep_alive_timeout, options);

  std::vector<AgentId> probed;
  for (Link& link : links_) {
    link.silent++;
    if (link.silent > dead) {
      lose(context, link.peer);
    } else if (link.silent > idle) {
      probed.push_back(link.peer);
    }
  }
  std::erase_if(links_, [dead](const Link& link) { return link.silent > dead; });

  // Lost peers are redialled every `keep_alive`, and at each heartbeat while the mesh is too small.
  if (!lost_.empty() && (++since_redial_ >= idle || links_.size() < options.d_low)) {
    since_redial_ = 0;
    probed.insert(probed.end(), lost_.begin(), lost_.end());
    std::ranges::sort(probed);
  }

  send_graft(std::move(probed), context.out);
}

void GossipSubMesh::lose(const Context& context, AgentId peer) {
  if (!lost_.empty() && lost_.size() >= context.options.d_high) lost_.erase(lost_.begin());
  lost_.push_back(peer);
  changed_ = true;

  GossipSubPeerLost event;
  event.peer = peer;
  context.out.emit(std::move(event));
}

/// Keeps `d` random links, of which `d_out` are outbound if there are that many.
void GossipSubMesh::prune_excess(const Context& context) {
  const GossipSubOptions& options = context.options;
  shuffle_front(std::span(links_), links_.size(), context.random);
  auto quota_end = links_.begin();
  for (auto link = links_.begin(); link != links_.end() && quota_end - links_.begin() < options.d_out; ++link)
    if (link->outbound) std::rotate(quota_end++, link, link + 1);

  std::vector<AgentId> pruned;
  for (const Link& link : std::span(links_).subspan(options.d)) pruned.push_back(link.peer);
  links_.resize(options.d);
  std::ranges::sort(links_, {}, &Link::peer);
  std::ranges::sort(pruned);

  changed_ = true;
  send_prune(context, std::move(pruned));
}

void GossipSubMesh::send_prune(const Context& context, std::vector<AgentId> pruned) {
  GossipSubPrune prune;
  prune.backoff = context.options.prune_backoff;
  for (const AgentId peer : pruned) back_off(peer, context.view.now + prune.backoff);
  context.out.multicast(std::move(pruned), share(std::move(prune)));
}

void GossipSubMesh::back_off(AgentId peer, Time until) {
  Time& end = backoffs_[peer];
  end = std::max(end, until);
}

bool GossipSubMesh::backs_off(AgentId peer, Time time) const {
  const auto found = backoffs_.find(peer);
  return found != backoffs_.end() && time < found->second;
}

void GossipSubMesh::add(const Context& context, AgentId peer, std::uint32_t silent) {
  if (links_.empty()) links_.reserve(std::min(context.peers.size(), context.options.d_high));
  links_.insert(std::ranges::lower_bound(links_, peer, {}, &Link::peer), {peer, silent, is_outbound(context, peer)});
  changed_ = true;
}

void GossipSubMesh::graft(const Context& context, std::size_t count, bool outbound_only,
                          std::vector<AgentId>& grafted) {
  // The two ends of a link start their backoff at different times, so wait one heartbeat longer.
  const Time with_slack = context.view.now - context.options.heartbeat;
  std::vector<AgentId> candidates;
  for (std::uint32_t position = 0; position < context.peers.size(); position++) {
    const AgentId peer = context.peers[position];
    if (contains(peer) || backs_off(peer, with_slack) || std::ranges::find(lost_, peer) != lost_.end()) continue;
    if (!outbound_only || is_outbound(context, peer)) candidates.push_back(peer);
  }

  count = std::min(count, candidates.size());
  shuffle_front(std::span(candidates), count, context.random);
  // A new link counts as silent, so its GRAFT is repeated until it is answered.
  const std::uint32_t idle = in_heartbeats(context.options.keep_alive, context.options);
  for (const AgentId peer : std::span(candidates).first(count)) {
    add(context, peer, idle);
    grafted.push_back(peer);
  }
}

}  // namespace conclave
