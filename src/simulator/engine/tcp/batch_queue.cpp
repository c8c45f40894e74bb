#include "simulator/engine/tcp/batch_queue.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

void BatchQueue::accept(SegmentBatch&& batch, std::uint32_t slot) {
  const std::uint32_t own_slot = batches_.take();
  Batch& own = batches_[own_slot];
  own = {.id = batch.id, .bytes = batch.bytes, .number = batch.number, .last = {batch.id.departed, kNobody, slot}};

  for (SegmentBatch::Route& way : batch.routes) {
    if (way.hops.empty()) {
      for (const SegmentBatch::Copy& copy : way.copies) leave(own, way, copy);
    } else if (!way.copies.empty()) {
      open_route(std::move(way), own_slot);
    }
  }
  if (own.open_routes == 0) close_batch(own_slot);
}

void BatchQueue::open_route(SegmentBatch::Route&& way, std::uint32_t batch) {
  const std::uint32_t slot = routes_.take();
  Route& route = routes_[slot];
  route.way = std::move(way);
  route.batch = batch;
  batches_[batch].open_routes++;

  for (std::uint32_t hop = 0; hop < route.way.hops.size(); hop++) {
    route.stages.push_back(stages_.take());
    stages_[route.stages.back()] = {slot, hop, 0};
  }
  heap_.push(entry_of(route.stages.front()));
}

void BatchQueue::close_route(std::uint32_t slot) {
  Route& route = routes_[slot];
  for (const std::uint32_t stage : route.stages) stages_.give_back(stage);
  route.stages.clear();
  route.way = {};
  routes_.give_back(slot);
  if (--batches_[route.batch].open_routes == 0) close_batch(route.batch);
}

void BatchQueue::close_batch(std::uint32_t slot) {
  output_.last.push_back(batches_[slot].last);
  batches_.give_back(slot);
}

Time BatchQueue::next_due() const {
  if (is_list_next()) return list_.front().time;
  return heap_.empty() ? kNever : heap_.top().time;
}

/// Returns the event that the next copy of a stage would have as a burst.
QueueEntry BatchQueue::entry_of(std::uint32_t slot) const {
  const Stage& stage = stages_[slot];
  const Route& route = routes_[stage.route];
  const Batch& batch = batches_[route.batch];
  const SegmentBatch::Copy& copy = route.way.copies[stage.passed];
  QueueEntry entry = tcp_entry(TcpEvent::at_core, copy.head, kNobody, index(batch.id.from), batch.number + copy.serial);
  entry.slot = slot;
  return entry;
}

void BatchQueue::run_before(const QueueEntry& event, TcpScheduler& scheduler) {
  while (!list_.empty() || !heap_.empty()) {
    const bool is_listed = is_list_next();
    const QueueEntry& next = is_listed ? list_.front() : heap_.top();
    if (!next.before(event)) return;

    const std::uint32_t slot = next.slot;
    if (is_listed) {
      list_.drop(1);
    } else {
      heap_.pop();
    }
    pass_next_copy(slot, scheduler);
  }
}

void BatchQueue::pass_next_copy(std::uint32_t slot, TcpScheduler& scheduler) {
  TcpNetwork& network = *simulation_.network.tcp;
  Stage& stage = stages_[slot];
  Route& route = routes_[stage.route];
  Batch& batch = batches_[route.batch];
  const std::size_t available = stage.hop == 0 ? route.way.copies.size() : stages_[route.stages[stage.hop - 1]].passed;
  CONCLAVE_ASSERT(stage.passed < available);

  SegmentBatch::Copy& copy = route.way.copies[stage.passed++];
  network.core().carry_copy(route.way.hops[stage.hop].trunk, batch.bytes, copy);
  if (stage.passed < available) {
    const QueueEntry next = entry_of(slot);
    if (list_.empty() || list_.back().before(next)) {
      list_.push(next);
    } else {
      heap_.push(next);
    }
  }

  // The next hop has no entry if it has caught up with this one.
  if (const std::uint32_t hop = stage.hop + 1; hop < route.stages.size()) {
    copy.head = std::min(copy.head + route.way.hops[hop].after, kFarFuture);
    if (stages_[route.stages[hop]].passed + 1 == stage.passed) heap_.push(entry_of(route.stages[hop]));
    return;
  }

  network.core().note_stream_wait(copy.queued, 1);
  const Time arrives = leave(batch, route.way, copy);
  const TcpNetwork::Crossed crossed{batch.id.from, copy.to, batch.id.number, batch.number + copy.serial, arrives};
  network.note_crossed(crossed, scheduler);
  if (stage.passed == route.way.copies.size()) close_route(stage.route);
}

/// Returns when a copy that has passed all its hops reaches its receiver's link.
Time BatchQueue::leave(Batch& batch, const SegmentBatch::Route& way, const SegmentBatch::Copy& copy) {
  const Duration ahead = way.ahead + simulation_.topology.destinations[index(copy.to)].down_latency;
  const Arrival arrival{std::min(copy.head + ahead, kFarFuture), copy.to, batch.last.slot};
  if (arrival.at > batch.last.at) batch.last = arrival;
  if (arrival.at <= simulation_.ending.stop_at()) output_.arrivals.push_back(arrival);
  return arrival.at;
}

}  // namespace conclave
