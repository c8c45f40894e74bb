// Broadcasts that have reached a busy agent. In all-to-all voting with processing costs nearly every vote waits, so
// each is stored as its slot and its arrival time, in 4 or 8 bytes. The agent's inbox keeps their order relative to its
// other inputs: one entry of the kind `broadcasts` stands for any number of them.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/ids.hpp"
#include "simulator/engine/windowed/backlog.hpp"
#include "simulator/engine/windowed/pending_arrivals.hpp"

namespace conclave {

/// One queue for each agent of a worker.
class WaitingBroadcasts {
 public:
  /// `store` is shared with the link backlogs, because votes move from those to these queues.
  WaitingBroadcasts(AgentRange agents, Backlog::Words::Store& store) : agents_(agents), store_(store) {}

  /// Requires ascending arrival times, and slots below `slots`.
  void add(AgentId to, std::span<const PendingArrival> arrivals, std::uint32_t slots) {
    if (queues_.empty()) queues_.resize(agents_.count);
    if (copies_.size() < slots) copies_.resize(slots);
    std::unique_ptr<Backlog>& queue = queues_[agents_.rank(to)];
    if (!queue) queue = std::make_unique<Backlog>();

    for (const PendingArrival& arrival : arrivals) {
      queue->add(arrival.at, arrival.broadcast, store_);
      copies_[arrival.broadcast]++;
    }
  }

  /// Copies the first broadcasts. Requires that as many wait as `first` has room for.
  void peek(AgentId at, std::span<PendingArrival> first) const { queues_[agents_.rank(at)]->peek(first); }
  /// Requires that a broadcast waits.
  Time first_arrival(AgentId at) const {
    PendingArrival first;
    peek(at, {&first, 1});
    return first.at;
  }

  /// Removes the first `count` broadcasts and returns the last of them. Requires that as many wait, at least one.
  PendingArrival take(AgentId at, std::size_t count) {
    PendingArrival last;
    std::uint32_t* const copies = copies_.data();
    queues_[agents_.rank(at)]->take_while(store_, [&](Time arrived, std::uint32_t slot) {
      if (count == 0) return false;
      count--;
      copies[slot]--;
      last = {arrived, slot};
      return true;
    });
    return last;
  }

  /// Removes all broadcasts of an agent, and returns how long they have waited by this time in total.
  Duration abandon(AgentId at, Time until) {
    Duration waited{};
    if (queues_.empty() || !queues_[agents_.rank(at)]) return waited;
    queues_[agents_.rank(at)]->take(kNever, store_, [&](Time arrived, std::uint32_t slot) {
      copies_[slot]--;
      waited += std::max(until - arrived, Duration::zero());
    });
    return waited;
  }

  /// True if a copy of this broadcast waits, so that its slot must not be reused.
  bool holds(std::uint32_t slot) const { return slot < copies_.size() && copies_[slot] > 0; }

 private:
  const AgentRange agents_;
  Backlog::Words::Store& store_;
  /// The queue of each rank. The list is empty until the first broadcast waits.
  std::vector<std::unique_ptr<Backlog>> queues_;
  std::vector<std::uint32_t> copies_;  ///< the number of waiting copies of the broadcast in each slot
};

}  // namespace conclave
