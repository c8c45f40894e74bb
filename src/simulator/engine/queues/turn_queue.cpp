#include "simulator/engine/queues/turn_queue.hpp"

#include <algorithm>
#include <tuple>

#include "core/assert.hpp"
#include "simulator/engine/queues/parcel.hpp"

namespace conclave {

std::uint64_t TurnQueue::bytes_until_served(const FlowKey& key) const {
  const auto flow = flows_.find(key);
  if (flow == flows_.end()) return 0;
  const std::uint64_t own = flow->second.bytes, of_flows = bytes_ - lane_.bytes;
  return lane_.bytes + (own > of_flows / flows_.size() ? of_flows : own * flows_.size());
}

std::uint64_t TurnQueue::bytes_until_lane_is_served() const {
  return std::min(bytes_, 2 * lane_.bytes);
}

bool TurnQueue::has(const FlowKey& key) const {
  const auto flow = flows_.find(key);
  return flow != flows_.end() && flow->second.first != kNone;
}

bool TurnQueue::has_sender(AgentId from) const {
  const auto flow = flows_.lower_bound({0, from, AgentId{0}});
  return flow != flows_.end() && flow->first.channel == 0 && flow->first.from == from;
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
  while (!turns_.empty() && turns_.front().flow->second.first == kNone) {
    std::ranges::pop_heap(turns_, is_later);
    flows_.erase(turns_.back().flow);
    turns_.pop_back();
  }

  is_lane_chosen_ =
      lane_.first != kNone && (turns_.empty() || overtaken_bytes_ < kPieceBytesMax ||
                               nodes_[lane_.first].order < nodes_[turns_.front().flow->second.first].order);
  return nodes_[chosen().first].item;
}

void TurnQueue::serve(std::uint64_t bytes) {
  if (is_lane_chosen_) {
    if (!turns_.empty()) overtaken_bytes_ += bytes;
    return take(lane_, bytes);
  }

  std::ranges::pop_heap(turns_, is_later);
  Turn& turn = turns_.back();
  List& list = turn.flow->second;
  served_[turn.priority] = turn.start;
  turn.start += bytes;
  turn.order = ++orders_;
  std::ranges::push_heap(turns_, is_later);

  overtaken_bytes_ = 0;
  take(list, bytes);
}

void TurnQueue::discard() {
  take(chosen(), nodes_[chosen().first].item.bytes);
}

std::vector<TurnQueue::Item> TurnQueue::take_all() {
  std::ranges::sort(nodes_, {}, &Node::order);
  std::vector<Item> items;
  for (const Node& node : nodes_)
    if (node.order != 0) items.push_back(node.item);
  *this = {};
  return items;
}

double TurnQueue::waited_s(Time until) const {
  __extension__ using Wide = __int128;
  Wide total_ns = 0;
  for (const Node& node : nodes_)
    if (node.order != 0 && node.item.since < until)
      total_ns += Wide{(until - node.item.since).count()} * node.item.copies;
  return static_cast<double>(total_ns) / 1e9;
}

bool TurnQueue::is_later(const Turn& a, const Turn& b) {
  return std::tie(b.priority, a.start, a.order) > std::tie(a.priority, b.start, b.order);
}

TurnQueue::List& TurnQueue::list_of(const FlowKey& key, std::uint8_t priority) {
  const auto [flow, is_new] = flows_.try_emplace(key);
  if (is_new) {
    turns_.push_back({priority, served_.at(priority), ++orders_, flow});
    std::ranges::push_heap(turns_, is_later);
  }
  return flow->second;
}

/// Puts the item behind the node `after`, or at the front if that is kNone.
void TurnQueue::link(List& list, std::uint32_t after, const Item& item) {
  if (free_nodes_.empty()) {
    free_nodes_.push_back(static_cast<std::uint32_t>(nodes_.size()));
    nodes_.emplace_back();
  }
  const std::uint32_t node = free_nodes_.back();
  free_nodes_.pop_back();

  std::uint32_t& predecessor = after == kNone ? list.first : nodes_[after].next;
  nodes_[node] = {item, ++orders_, predecessor};
  predecessor = node;
  if (after == list.last) list.last = node;

  list.bytes += item.bytes;
  bytes_ += item.bytes;
  items_++;
}

/// Takes bytes from the first item of the list.
void TurnQueue::take(List& list, std::uint64_t bytes) {
  Node& node = nodes_[list.first];
  CONCLAVE_ASSERT(bytes <= node.item.bytes);
  node.item.bytes -= bytes;
  list.bytes -= bytes;
  bytes_ -= bytes;
  if (node.item.bytes > 0) return;

  node.order = 0;
  free_nodes_.push_back(list.first);
  list.first = node.next;
  if (list.first == kNone) list.last = kNone;

  // An idle link owes nothing to any flow.
  if (--items_ > 0) return;
  turns_.clear();
  flows_.clear();
  overtaken_bytes_ = 0;
}

}  // namespace conclave
