#include "protocols/gossipsub/outbound_queues.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace conclave {

GossipSubOutboundQueues::GossipSubOutboundQueues(const GossipSubOptions& options, const PathEstimate& path,
                                                 Bandwidth own)
    : bandwidth_(own),
      round_trip_(path.round_trip()),
      capacity_(options.outbound_queue),
      timeout_(options.outbound_timeout) {}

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
    backlog.update(view, peer);
    if (backlog.queued(view.now - 2 * round_trip_) >= *capacity_) return GossipSubLimit::outbound_queue;
    backlog.push(bytes, leaves);
  }

  link_free_ = leaves;
  return std::nullopt;
}

void GossipSubOutboundQueues::on_heartbeat(const View& view) {
  for (auto entry = backlogs_.begin(); entry != backlogs_.end();) {
    entry->second.update(view, entry->first);
    entry = entry->second.empty() ? backlogs_.erase(entry) : std::next(entry);
  }
}

std::size_t GossipSubOutboundQueues::Backlog::behind_buffer(std::size_t front) const {
  if (front == copies_.size()) return front;
  const auto behind = std::ranges::lower_bound(copies_, copies_[front].offset + kStreamBufferBytes, {}, &Copy::offset);
  return static_cast<std::size_t>(behind - copies_.begin());
}

std::size_t GossipSubOutboundQueues::Backlog::queued(Time overdue) const {
  const auto recent =
      static_cast<std::size_t>(std::ranges::lower_bound(copies_, overdue, {}, &Copy::leaves_link) - copies_.begin());
  return std::max(copies_.size() - behind_buffer(unsent_), recent - std::min(recent, behind_buffer(first_)));
}

void GossipSubOutboundQueues::Backlog::push(std::uint64_t bytes, Time leaves_link) {
  // Withdrawals shorten the prediction, but the copies to one peer stay in order.
  copies_.push_back({end_, copies_.empty() ? leaves_link : std::max(leaves_link, copies_.back().leaves_link)});
  end_ += bytes;
}

std::size_t GossipSubOutboundQueues::Backlog::first_pending(std::size_t front, Time now, std::uint64_t bytes) const {
  const auto bytes_behind = [this](std::size_t i) { return i + 1 < copies_.size() ? end_ - copies_[i + 1].offset : 0; };
  while (front < copies_.size() && copies_[front].leaves_link < now && bytes_behind(front) >= bytes) front++;
  return front;
}

void GossipSubOutboundQueues::Backlog::update(const View& view, AgentId peer) {
  // The view does not show the copies of the current step, so it is read only before the first of them.
  if (std::exchange(updated_, view.now) == view.now || empty()) return;

  first_ = first_pending(first_, view.now, view.unacknowledged_bytes(peer));
  unsent_ = first_pending(std::max(unsent_, first_), view.now, view.unsent_bytes(peer));

  // Acknowledged entries are erased once they are the majority, so that each entry costs constant time.
  if (2 * first_ <= copies_.size()) return;
  copies_.erase(copies_.begin(), copies_.begin() + static_cast<std::ptrdiff_t>(first_));
  unsent_ -= std::exchange(first_, 0);
}

}  // namespace conclave
