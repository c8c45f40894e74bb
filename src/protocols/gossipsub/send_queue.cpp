#include "protocols/gossipsub/send_queue.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace conclave {

namespace {

constexpr Duration kShortestBatch = std::chrono::milliseconds(1);
/// The link is idle while the agent handles the timer between two batches. This keeps that time below 2%.
constexpr std::uint64_t kHandlingsPerBatch = 64;

}  // namespace

std::uint64_t publication_bytes(const GossipCopy& copy) {
  const GossipPublication& publication = *copy->publication();
  return publication.wire_bytes.get([&] { return publication.encode().wire_bytes(); });
}

std::uint64_t data_bytes(const GossipCopy& copy) {
  static const std::uint64_t overhead = [] {
    GossipPublication publication;
    publication.body = share(GossipIHave{});
    return publication.encode().wire_bytes() - publication.body->encode().wire_bytes();
  }();
  return publication_bytes(copy) - overhead;
}

GossipSubSendQueue::GossipSubSendQueue(const PathEstimate& path)
    : bandwidth_(path.bandwidth),
      batch_(std::max(kShortestBatch, repeated(path.senders.handling, kHandlingsPerBatch))) {}

Duration GossipSubSendQueue::transmission(const GossipCopy& copy) const {
  return AgentsEstimate{.bandwidth = bandwidth_}.transmission(publication_bytes(copy));
}

bool GossipSubSendQueue::has_room(const View& view, const GossipCopy& copy, std::size_t copies) const {
  return empty() && view.backlog() + repeated(transmission(copy), copies - 1) <= batch_;
}

void GossipSubSendQueue::push(const GossipCopy& copy, std::vector<AgentId> receivers, Outbox& out) {
  if (full()) {
    Waiting& oldest = waiting_.front();
    std::ranges::sort(oldest.receivers);
    out.multicast(std::move(oldest.receivers), oldest.copy);
    waiting_.erase(waiting_.begin());
  }

  std::ranges::reverse(receivers);
  waiting_.push_back({id_of(copy), copy, std::move(receivers)});
}

bool GossipSubSendQueue::holds(const GossipId& id, AgentId receiver) const {
  return std::ranges::any_of(waiting_, [&](const Waiting& message) {
    return message.id == id && std::ranges::find(message.receivers, receiver) != message.receivers.end();
  });
}

std::uint64_t GossipSubSendQueue::withdraw(const GossipId& id, AgentId receiver) {
  std::uint64_t bytes = 0;
  for (Waiting& message : waiting_)
    if (message.id == id) bytes += std::erase(message.receivers, receiver) * publication_bytes(message.copy);
  std::erase_if(waiting_, [](const Waiting& message) { return message.receivers.empty(); });
  return bytes;
}

void GossipSubSendQueue::release(Outbox& out) {
  Duration handed_over{};
  auto next = waiting_.begin();
  while (next != waiting_.end() && handed_over < batch_) {
    out.send(next->receivers.back(), next->copy);
    handed_over += transmission(next->copy);
    next->receivers.pop_back();
    if (next->receivers.empty()) ++next;
  }
  waiting_.erase(waiting_.begin(), next);
}

}  // namespace conclave
