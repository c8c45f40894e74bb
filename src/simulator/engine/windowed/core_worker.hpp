// The queues of TCP's core links under the windowed executor.
//
// They run after the agents of a window, on one thread: only then is it known which bursts reach them in that window.
// What they pass on reaches an agent in a later window, because the lookahead allows for it.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "simulator/engine/tcp/batch_queue.hpp"
#include "simulator/engine/tcp/burst_store.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

/// An event of the transport for another worker.
struct PostedBurst {
  PostedBurst(const QueueEntry& its_entry, Burst&& its_burst) : entry(its_entry), burst(std::move(its_burst)) {}

  QueueEntry entry;
  Burst burst;
};

class CoreWorker final : public TcpScheduler {
 public:
  /// Borrows the simulation. Requires `simulation.network.tcp`.
  explicit CoreWorker(Simulation& simulation) : links_(simulation.network.tcp->core()), batches_(simulation) {}

  /// Their copies run between the bursts, and leave through the output of this queue.
  BatchQueue& batches() { return batches_; }
  std::optional<Time> next_due() const {
    const Time due = std::min(queue_.empty() ? kNever : queue_.top().time, batches_.next_due());
    return due == kNever ? std::nullopt : std::optional(due);
  }
  /// Takes an event that an agent has caused in this window, and borrows it until run() returns.
  void accept(PostedBurst& event) { accepted_.push_back({event.entry, &event.burst}); }

  /// Calls hand_on(PostedBurst&&) for each event that the links cause at an agent. Most bursts reach their first link
  /// in the window of their departure, so they are sorted and handled in place, without entering the queue.
  template <class HandOn>
  void run(Time ends, const HandOn& hand_on) {
    constexpr std::size_t kAhead = 4;
    std::ranges::stable_sort(accepted_, [](const Accepted& a, const Accepted& b) { return a.entry.before(b.entry); });
    for (std::size_t i = 0; i < accepted_.size(); i++) {
      if (i + kAhead < accepted_.size()) accepted_[i + kAhead].burst->fetch_ahead();
      const auto& [entry, burst] = accepted_[i];
      if (entry.time >= ends) {
        post(entry, std::move(*burst));
        continue;
      }
      while (!queue_.empty() && queue_.top().before(entry)) handle_next(hand_on);
      handle(entry, std::move(*burst), hand_on);
    }

    accepted_.clear();
    while (!queue_.empty() && queue_.top().time < ends) handle_next(hand_on);
    batches_.run_before({.time = ends}, *this);
    hand_on_posted(hand_on);
  }

  void post(const QueueEntry& entry, Burst&& burst) override {
    if (entry.agent == kNobody) return queue_.push(bursts_.put(entry, std::move(burst)));
    posted_.emplace_back(entry, std::move(burst));
  }
  void remind(const QueueEntry& entry) override { queue_.push(entry); }

 private:
  struct Accepted {
    QueueEntry entry;
    Burst* burst;
  };

  template <class HandOn>
  void handle_next(const HandOn& hand_on) {
    const QueueEntry entry = queue_.top();
    queue_.pop();
    if (!queue_.empty()) bursts_.fetch_ahead(queue_.top());
    handle(entry, bursts_.take(entry), hand_on);
  }
  template <class HandOn>
  void handle(const QueueEntry& entry, Burst&& burst, const HandOn& hand_on) {
    batches_.run_before(entry, *this);
    links_.handle(entry, std::move(burst), *this);
    hand_on_posted(hand_on);
  }
  template <class HandOn>
  void hand_on_posted(const HandOn& hand_on) {
    for (PostedBurst& each : posted_) hand_on(std::move(each));
    posted_.clear();
  }

  TcpCoreLinks& links_;
  BatchQueue batches_;
  std::vector<Accepted> accepted_;
  std::vector<PostedBurst> posted_;  ///< the bursts that the current event has posted to agents
  EventQueue queue_;
  BurstStore bursts_;
};

}  // namespace conclave
