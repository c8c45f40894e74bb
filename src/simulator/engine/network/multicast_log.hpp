// The receivers of multicasts, which their events do not list. The engine adds them when a message is sent, and one
// observer takes them when it sees the event, which may be on another thread.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "core/outbox.hpp"
#include "simulator/trace/counters/send_sample.hpp"

namespace conclave {

class MulticastLog {
 public:
  /// The log has only the sample of send_weight() among the messages whose copies are smaller than `small_bytes`.
  explicit MulticastLog(std::uint64_t small_bytes) : small_bytes_(small_bytes) {}

  /// How many messages this one stands for; 0 if it is not logged. `bytes` are those of one copy.
  std::uint64_t weight(AgentId from, std::uint64_t message, std::uint64_t bytes) const {
    return send_weight(from, message, bytes, small_bytes_);
  }

  [[gnu::noinline]] void add(AgentId from, std::uint64_t message, std::uint64_t bytes, const Recipients& to) {
    if (weight(from, message, bytes) == 0) return;
    const std::scoped_lock lock(mutex_);
    receivers_.try_emplace({from, message}, to);
  }

  /// Removes a message. Returns nothing if it is not in the log.
  std::optional<Recipients> take(AgentId from, std::uint64_t message) {
    const std::scoped_lock lock(mutex_);
    auto logged = receivers_.extract({from, message});
    return logged ? std::optional(std::move(logged.mapped())) : std::nullopt;
  }

 private:
  const std::uint64_t small_bytes_;
  std::mutex mutex_;
  std::map<std::pair<AgentId, std::uint64_t>, Recipients> receivers_;
};

}  // namespace conclave
