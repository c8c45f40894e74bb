#include "protocols/gossipsub/outbound_queues.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace conclave {

GossipSubOutboundQueues::GossipSubOutboundQueues(const GossipSubOptions& options, const PathEstimate& path)
    : bandwidth_(path.senders.bandwidth), capacity_(options.outbound_queue), timeout_(options.outbound_timeout) {}

Duration GossipSubOutboundQueues::transmission(std::uint64_t bytes) const {
  return AgentsEstimate{.bandwidth = bandwidth_}.transmission(bytes);
}

std::optional<GossipSubLimit> GossipSubOutboundQueues::admit(const View& view, AgentId peer, std::uint64_t bytes) {
  const Time starts = std::max(link_free_, view.now + view.backlog());
  if (timeout_ && std::max(starts - view.now, view.backlog_to(peer)) > *timeout_)
    return GossipSubLimit::outbound_timeout;
  const Time leaves = starts + transmission(bytes);
  if (capacity_) {
    Backlog& backlog = backlogs_[peer];
    backlog.remove_sent(view, peer);
    if (backlog.queued() >= *capacity_) return GossipSubLimit::outbound_queue;
    backlog.push(bytes, leaves);
  }
  link_free_ = leaves;
  return std::nullopt;
}

void GossipSubOutboundQueues::on_heartbeat(const View& view) {
  for (auto entry = backlogs_.begin(); entry != backlogs_.end();) {
    entry->second.remove_sent(view, entry->first);
    entry = entry->second.empty() ? backlogs_.erase(entry) : std::next(entry);
  }
}

std::size_t GossipSubOutboundQueues::Backlog::queued() const {
  if (empty()) return 0;
  const auto waiting =
      std::ranges::lower_bound(copies_, copies_[first_].offset + kStreamBufferBytes, {}, &Copy::offset);
  return static_cast<std::size_t>(copies_.end() - waiting);
}

void GossipSubOutboundQueues::Backlog::push(std::uint64_t bytes, Time leaves_link) {
  copies_.push_back({end_, leaves_link});
  end_ += bytes;
}

void GossipSubOutboundQueues::Backlog::remove_sent(const View& view, AgentId peer) {
  // The view does not show the copies of the current step, so it is read only before the first of them.
  if (empty() || std::exchange(updated_, view.now) == view.now) return;
  const std::uint64_t unsent = view.unsent_bytes(peer);
  const auto bytes_behind = [this](std::size_t i) { return i + 1 < copies_.size() ? end_ - copies_[i + 1].offset : 0; };
  while (!empty() && copies_[first_].leaves_link < view.now && bytes_behind(first_) >= unsent) first_++;
  if (2 * first_ <= copies_.size()) return;
  copies_.erase(copies_.begin(), copies_.begin() + static_cast<std::ptrdiff_t>(std::exchange(first_, 0)));
}

}  // namespace conclave
