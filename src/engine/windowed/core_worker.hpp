// The queues of TCP's core links under the windowed executor.
//
// They run after the agents of a window, on one thread: only then is it known which bursts reach them in that window.
// What they pass on reaches an agent in a later window, because the lookahead allows for it.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "engine/tcp/core_links.hpp"

namespace conclave {

/// An event of the transport for another worker.
struct PostedBurst {
  QueueEntry entry;
  Burst burst;
};

class CoreWorker final : public TcpScheduler {
 public:
  /// Borrows the links.
  explicit CoreWorker(TcpCoreLinks& links) : links_(links) {}

  std::optional<Time> next_due() const { return queue_.empty() ? std::nullopt : std::optional(queue_.top().time); }
  void run(Time ends) {
    while (!queue_.empty() && queue_.top().time < ends) {
      const QueueEntry entry = queue_.top();
      queue_.pop();
      if (!queue_.empty()) bursts_.fetch_ahead(queue_.top());
      links_.handle(entry, bursts_.take(entry), *this);
    }
  }

  void post(const QueueEntry& entry, Burst&& burst) override {
    entry.agent == kNobody ? queue_.push(bursts_.put(entry, std::move(burst)))
                           : posted.push_back({entry, std::move(burst)});
  }
  void remind(const QueueEntry& entry) override { queue_.push(entry); }

  std::vector<PostedBurst> posted;  ///< for agents; the executor hands them on

 private:
  TcpCoreLinks& links_;
  EventQueue queue_;
  BurstStore bursts_;
};

}  // namespace conclave
