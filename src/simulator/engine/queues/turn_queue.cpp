#include "simulator/engine/queues/turn_queue.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/containers/prefetch.hpp"
#include "simulator/engine/queues/parcel.hpp"

namespace conclave {

TurnQueue TurnQueue::counting_senders() {
  TurnQueue queue;
  queue.senders_ = std::make_unique<SlotMap<1, std::uint32_t>>();
  return queue;
}

std::uint64_t TurnQueue::bytes_until_served(const FlowKey& key) const {
  const List* flow = flows_.find(words_of(key));
  if (!flow) return 0;
  const std::uint64_t own = flow->bytes, of_flows = bytes_ - lane_.bytes;
  return lane_.bytes + (own > of_flows / flows_.size() ? of_flows : own * flows_.size());
}

std::uint64_t TurnQueue::bytes_until_lane_is_served() const {
  return std::min(bytes_, 2 * lane_.bytes);
}

bool TurnQueue::has(const FlowKey& key) const {
  const List* flow = flows_.find(words_of(key));
  return flow && flow->first != kNone;
}

bool TurnQueue::has_sender(AgentId from) const {
  CONCLAVE_ASSERT(senders_);
  return senders_->find({index(from)}) != nullptr;
}

void TurnQueue::add_to_lane(const Item& item) {
  link(lane_, lane_.last, item);
}

void TurnQueue::add(const FlowKey& key, std::uint8_t priority, const Item& item) {
  List& list = list_of(key, priority);
  link(list, list.last, item);
}

void TurnQueue::insert(const FlowKey& key, const Item& item) {
  List& list = list_of(key, 0);
  std::uint32_t after = list.last;
  if (after != kNone && nodes_[after].item.number > item.number) {
    after = kNone;
    for (std::uint32_t node = list.first; nodes_[node].item.number <= item.number; node = nodes_[node].next)
      after = node;
  }
  link(list, after, item);
}

const TurnQueue::Item& TurnQueue::choose() {
  CONCLAVE_ASSERT(!empty());
  while (!turns_.empty() && due_flow().first == kNone) remove_flow(turns_.pop().flow);

  is_lane_chosen_ = lane_.first != kNone && (turns_.empty() || overtaken_bytes_ < kPieceBytesMax ||
                                             nodes_[lane_.first].order < nodes_[due_flow().first].order);
  return nodes_[chosen().first].item;
}

void TurnQueue::serve(std::uint64_t bytes) {
  if (is_lane_chosen_) {
    if (!turns_.empty()) overtaken_bytes_ += bytes;
    return take(lane_, bytes);
  }

  TurnOrder::Turn turn = turns_.pop();
  served_[turn.priority] = turn.start;
  turn.start += bytes;
  turn.order = ++orders_;
  turns_.push(turn);

  overtaken_bytes_ -= std::min(overtaken_bytes_, bytes);
  take(flows_.at_slot(turn.flow), bytes);
}

void TurnQueue::discard() {
  take(chosen(), nodes_[chosen().first].item.bytes);
}

/// A turn leads to its flow, and that to a node. Each call follows only what the call before it has loaded.
std::optional<std::uint32_t> TurnQueue::look_ahead() const {
  constexpr std::size_t kCachedItems = 8, kTurnsAhead = 5;
  if (nodes_.size() <= kCachedItems) return std::nullopt;

  if (lane_.first != kNone) {
    const Node& packet = nodes_[lane_.first];
    if (packet.next != kNone) prefetch_bytes(&nodes_[packet.next], sizeof(Node));
    return packet.item.slot;
  }

  if (const TurnOrder::Turn* turn = turns_.guess(kTurnsAhead)) prefetch_bytes(turn);
  if (const TurnOrder::Turn* turn = turns_.guess(2)) prefetch_bytes(&flows_.at_slot(turn->flow), sizeof(List));
  if (const TurnOrder::Turn* turn = turns_.guess(1)) {
    const std::uint32_t node = flows_.at_slot(turn->flow).first;
    if (node != kNone) prefetch_bytes(&nodes_[node], sizeof(Node));
  }

  const std::uint32_t next = flows_.at_slot(turns_.first().flow).first;
  if (next == kNone) return std::nullopt;
  return nodes_[next].item.slot;
}

std::vector<TurnQueue::Item> TurnQueue::take_all() {
  std::vector<Node> nodes(nodes_.slots().begin(), nodes_.slots().end());
  std::ranges::sort(nodes, {}, &Node::order);
  std::vector<Item> items;
  for (const Node& node : nodes)
    if (node.order != 0) items.push_back(node.item);
  *this = senders_ ? counting_senders() : TurnQueue();
  return items;
}

double TurnQueue::waited_s(Time until) const {
  __extension__ using Wide = __int128;
  Wide total_ns = 0;
  for (const Node& node : nodes_.slots())
    if (node.order != 0 && node.item.since < until)
      total_ns += Wide{(until - node.item.since).count()} * node.item.copies;
  return static_cast<double>(total_ns) / 1e9;
}

TurnQueue::Flows::Key TurnQueue::words_of(const FlowKey& key) {
  return {key.channel, std::uint64_t{index(key.from)} << 32 | index(key.to)};
}

TurnQueue::List& TurnQueue::list_of(const FlowKey& key, std::uint8_t priority) {
  const auto [flow, is_new] = flows_.insert(words_of(key));
  if (is_new) {
    turns_.push({served_.at(priority), ++orders_, flow, priority});
    if (senders_ && key.channel == 0) (*senders_)[{index(key.from)}]++;
  }
  return flows_.at_slot(flow);
}

void TurnQueue::remove_flow(std::uint32_t flow) {
  const auto [channel, pair] = flows_.key_at(flow);
  flows_.erase({channel, pair});

  const std::uint64_t sender = pair >> 32;
  if (senders_ && channel == 0 && --(*senders_)[{sender}] == 0) senders_->erase({sender});
}

/// Puts the item behind the node `after`, or at the front if that is kNone.
void TurnQueue::link(List& list, std::uint32_t after, const Item& item) {
  const std::uint32_t node = nodes_.add({item, ++orders_});
  std::uint32_t& predecessor = after == kNone ? list.first : nodes_[after].next;
  nodes_[node].next = std::exchange(predecessor, node);
  if (after == list.last) list.last = node;

  list.bytes += item.bytes;
  bytes_ += item.bytes;
}

/// Takes bytes from the first item of the list.
void TurnQueue::take(List& list, std::uint64_t bytes) {
  Node& node = nodes_[list.first];
  CONCLAVE_ASSERT(bytes <= node.item.bytes);
  node.item.bytes -= bytes;
  list.bytes -= bytes;
  bytes_ -= bytes;
  if (node.item.bytes > 0) return;

  nodes_.remove(std::exchange(list.first, node.next));
  if (list.first == kNone) list.last = kNone;

  // An idle link owes nothing to any flow.
  if (!empty()) return;
  turns_.clear();
  flows_.clear();
  if (senders_) senders_->clear();
  overtaken_bytes_ = 0;
}

}  // namespace conclave
