// How the exact executor runs the shared links, and carries transfers as large messages.

#include <algorithm>
#include <utility>
#include <vector>

#include "simulator/engine/exact.hpp"

namespace conclave {

void ExactExecutor::post_to_links(LinkParcel&& parcel) {
  simulation_.network.shared_links->accept(std::move(parcel));
  wake_links();
}

void ExactExecutor::post_to_links(const SenderStop& stop) {
  simulation_.network.shared_links->accept(stop);
  wake_links();
}

void ExactExecutor::wake_links() {
  const Time due = simulation_.network.shared_links->next_due();
  if (due >= links_due_) return;
  links_due_ = due;
  queue_.push(queue_entry(QueueEvent::shared_links, due, kNobody));
}

/// The links run on for as long as no agent can act, which saves an entry for each of their events.
void ExactExecutor::run_links(const QueueEntry& entry, Time horizon) {
  if (entry.time != links_due_) return;
  links_due_ = kNever;

  const Duration lookahead = std::min(simulation_.topology.routes.remote_lookahead, kLongestDuration);
  Time ends = std::min(now_ + lookahead, std::min(horizon, simulation_.ending.last_instant()));
  if (!queue_.empty()) ends = std::min(ends, queue_.top().time);
  simulation_.network.shared_links->run(std::max(ends, now_ + Duration(1)), *this);
  wake_links();
}

void ExactExecutor::deliver_batch(const LinkParcel& batch) {
  const BatchedBroadcast& broadcast = *batch.broadcast;
  const LinkFaults& faults = simulation_.network.link_faults;
  const Duration spacing = batch.spacing();

  arrivals_.clear();
  for (Time earliest = batch.first_left; const AgentId to : batch.receivers) {
    const Time left = std::max(broadcast.own_link_left(to, simulation_.network.shared_links->colocation()), earliest);
    const Time leaves = left - broadcast.turn;
    const Fate fate = faults.any() ? faults.judge(*broadcast.body, broadcast.id.envelope(to, leaves, left)) : Fate();
    const Time tail = left + simulation_.topology.routes.latency(broadcast.host, agent(to).host) + fate.delay;
    arrivals_.push_back({std::min(tail, kFarFuture), to, broadcast.id.copy, fate.lost, std::nullopt, 0, leaves, left});
    earliest += spacing;
  }

  const std::uint32_t slot = flights_.take();
  Flight& flight = flights_[slot];
  flight.id = broadcast.id;
  flight.bytes = broadcast.bytes;
  flight.body = broadcast.body;
  flight.take_arrivals(arrivals_);
  queue_.push(flight.entry(slot));
}

void ExactExecutor::start_transfer(Ticket ticket) {
  const Errand& transfer = errands_[ticket];
  const StartFlow& way = std::get<StartFlow>(transfer.request);
  simulation_.topology.look_up_if_new(way.from, way.to);

  const OutageSchedule& outages = simulation_.topology.outages;
  if (off_during(outages.hosts, way.from, now_, now_) || off_during(outages.hosts, way.to, now_, now_) ||
      is_route_off(transfer))
    return finished(ticket, now_, false, 0);

  transfers_.emplace(std::pair(transfer.id.from, transfer.id.number), ticket);
  const Recipients to = Recipients::one(transfer.to);
  const Departure departure{transfer.id, std::max<std::uint64_t>(way.bytes, 1), to, transfer.body};
  if (tcp_) return tcp_->send_transfer(now_, agent(transfer.agent), departure);
  queues_->send_transfer(now_, agent(transfer.agent), departure);
}

/// Under TCP a transfer waits until the link is back.
bool ExactExecutor::is_route_off(const Errand& transfer) const {
  if (tcp_ || simulation_.topology.outages.links.empty()) return false;
  const Agents& agents = simulation_.agents;
  return loss(simulation_.topology, agents[transfer.agent], agents[transfer.to], {now_, now_, now_, now_}) ==
         DropReason::link_off;
}

void ExactExecutor::end_transfers_on_dead_links() {
  std::vector<Ticket> tickets;
  for (const auto& [owner, ticket] : begun_by_)
    if (is_carried(errands_[ticket]) && is_route_off(errands_[ticket])) tickets.push_back(ticket);
  for (const Ticket ticket : tickets) abort_transfer(ticket);
}

void ExactExecutor::abort_transfer(Ticket ticket) {
  const Errand& transfer = errands_[ticket];
  transfers_.at({transfer.id.from, transfer.id.number}).reset();
  if (tcp_) {
    tcp_->end_transfer(now_, agent(transfer.agent), transfer.id.number, false);
  } else {
    queues_->cancel_transfer(now_, transfer.id, agent(transfer.to));
    wake_links();
  }
  finished(ticket, now_, false, 0);
}

bool ExactExecutor::ends_transfer(const CopyId& id, std::optional<DropReason> lost) {
  const auto transfer = transfers_.extract({id.from, id.number});
  if (!transfer || !transfer.mapped()) return !transfer.empty();

  if (tcp_) tcp_->end_transfer(now_, agent(id.from), id.number, true);
  const Ticket ticket = *transfer.mapped();
  if (lost) errands_[ticket].fate.lost = lost;
  finished(ticket, now_, true, 0);
  return true;
}

}  // namespace conclave
