// When copies left their sender, for the few copies whose events need it.
//
// An event says how much delay link rules added to a copy. That is not stored: the rules are asked again, with the time
// of the sender's step. The answer is the same unless a rule began or ended while the copy waited for the sender's
// link. Only such copies are noted here, and only if an observer wants the events.
//
// A lost copy is a `dropped` event at its receiver, at the time at which it would have arrived. A delay or a duplicate
// is only a field of the `delivered` event, because events of their own would double the cost of a delivery under
// jitter.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>

#include "core/link_rule.hpp"

namespace conclave {

/// Thread-safe: senders write, and receivers read in a later window.
class DepartureLog {
 public:
  void add(const Envelope& envelope) {
    const std::scoped_lock lock(mutex_);
    times_.try_emplace({envelope.identity, envelope.to}, envelope.leaves, envelope.left);
    any_.store(true, std::memory_order_relaxed);
  }

  /// The envelope with the times at which the copy left, if they were noted.
  Envelope completed(Envelope envelope) const {
    if (!any_.load(std::memory_order_relaxed)) return envelope;
    const std::scoped_lock lock(mutex_);
    if (const auto found = times_.find({envelope.identity, envelope.to}); found != times_.end()) {
      envelope.leaves = found->second.first;
      envelope.left = found->second.second;
    }
    return envelope;
  }

 private:
  mutable std::mutex mutex_;
  std::atomic<bool> any_ = false;
  std::map<std::pair<std::uint64_t, AgentId>, std::pair<Time, Time>> times_;
};

}  // namespace conclave
