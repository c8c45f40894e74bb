// How a copy passes its receiver's link if that link is limited, or if the sender's rate changed during
// the copy.
//
// Senders reckon with the receiver's nominal rate, because the windowed executor computes the arrivals of a broadcast
// without looking at each receiver's limits. If the copy needs longer even on an idle link, the receiver postpones it
// until its true last bit. Smaller copies of other senders overtake it meanwhile, exactly as on a platform with such a
// link. Those of the same sender are postponed with it.
#pragma once

#include <algorithm>
#include <utility>

#include "simulator/engine/mechanics.hpp"

namespace conclave {

/// Why an outage at the receiver loses a copy that arrives between two times, if one does.
inline std::optional<DropReason> loss_at_receiver(const Topology& topology, const Agent& to, Time first_bit,
                                                  Time last_bit) {
  if (off_during(topology.outages.hosts, to.host, first_bit, last_bit)) return DropReason::host_off;
  if (off_during(topology.outages.downlinks, to.host, first_bit, last_bit)) return DropReason::link_off;
  return std::nullopt;
}

/// Returns what pass_downlink() does.
template <class Derived>
[[gnu::noinline]] Time Mechanics<Derived>::pass_or_postpone(Agent& to, const Carried& message, std::uint64_t bytes,
                                                            const Feed& feed) {
  const Inflow inflow = inflow_of(simulation_, message.id.from, to, bytes, feed, now_);
  const Time alone = std::max(now_, inflow.last_bit(simulation_.network.downlink_rate(simulation_.topology, to)));
  const Time last_bit = postponed_pairs_.behind_earlier(message.id.from, to.id, alone);
  if (last_bit == now_) return pass_inflow(to, message, inflow);

  // A copy that will be lost holds no later one back.
  if (!simulation_.topology.outages.any() ||
      !loss_at_receiver(simulation_.topology, to, inflow.first_bit(), last_bit)) {
    postponed_pairs_.postpone(message.id.from, to.id, last_bit);
    to.receiving.waited +=
        std::min(last_bit, simulation_.ending.stop_at()) - std::min(alone, simulation_.ending.stop_at());
    simulation_.meters.note_downlink_wait(to, last_bit - alone);
  }

  to.downlink.expect(last_bit - inflow.first_bit());
  to.postponed_until = std::max(to.postponed_until, last_bit);
  if (last_bit > simulation_.ending.stop_at())
    simulation_.network.cut_off_arrivals.add(to.id, bytes, {inflow.first_bit(), now_});

  postpone(to, last_bit, {message.id, message.body, inflow});
  return kNever;
}

/// Returns `through` for a copy that the link has accepted, or kNever if its turn falls into an outage of the link.
/// Such a copy is postponed without an inflow, and is dropped at the end of its turn.
template <class Derived>
[[gnu::noinline]] Time Mechanics<Derived>::pass_or_lose(const Agent& to, const Carried& message, Duration takes,
                                                        Time through) {
  const OutageSchedule& outages = simulation_.topology.outages;
  if (through == now_ || !off_during(outages.downlinks, to.host, std::max(now_, through - takes), through))
    return through;
  if (off_during(outages.hosts, to.host, now_, through)) return through;  // That outage drops the whole queue.

  postpone(to, through, {message.id, message.body, std::nullopt});
  return kNever;
}

template <class Derived>
void Mechanics<Derived>::postpone(const Agent& to, Time until, PostponedCopy copy) {
  QueueEntry entry = copy.id.entry(Occurrence::arrival, until, to.id, postponed_.take());
  entry.lost = QueueEntry::kPostponed;
  postponed_[entry.slot] = std::move(copy);
  derived().schedule(entry);
}

template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::on_postponed(const QueueEntry& entry) {
  CONCLAVE_ASSERT(entry.is_postponed());
  const PostponedCopy copy = std::move(postponed_[entry.slot]);
  postponed_.give_back(entry.slot);

  Agent& to = agent(entry.agent);
  const Carried message{copy.id, copy.body};
  if (!copy.inflow) return drop(to, message, DropReason::link_off);

  postponed_pairs_.release(copy.id.from, entry.agent, now_);
  if (simulation_.topology.outages.any()) {
    const Time first_bit = copy.inflow->first_bit();
    if (!to.running || misses_beginning(simulation_.topology, to.host, first_bit, now_))
      return drop(to, message, DropReason::host_off);
    if (off_during(simulation_.topology.outages.downlinks, to.host, first_bit, now_))
      return drop(to, message, DropReason::link_off);
  }

  arrive_at(pass_inflow(to, message, *copy.inflow), to, message);
}

/// Returns when the link has carried a copy whose true last bit is there now, or kNever if it is lost in the queue.
template <class Derived>
Time Mechanics<Derived>::pass_inflow(Agent& to, const Carried& message, const Inflow& inflow) {
  if (to.receives_bodies) return queues_->pass_beside_bodies(now_, to, message, inflow.bytes(), inflow.first_bit());
  const auto [through, busy] = inflow.pass(to.downlink, simulation_.network.downlink_rate(simulation_.topology, to),
                                           now_, presence_max(simulation_.network, to));

  to.copies_accepted++;
  to.receiving.busy += busy;
  to.receiving.waited += std::min(through, simulation_.ending.stop_at()) - now_;
  simulation_.meters.note_downlink_wait(to, through - now_);
  return simulation_.topology.outages.downlinks.empty() ? through : pass_or_lose(to, message, busy, through);
}

}  // namespace conclave
