// With a thousand agents, each has left the cache since its last step, and a step waits for one load after the other.
// The executors know the next inputs. They announce each in stages, so that these loads overlap with earlier steps.
#pragma once

#include <cstddef>
#include <optional>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

inline constexpr std::size_t kCacheLineBytes = 64;

/// Starts loading these bytes into the cache. They need not be valid memory. Requires bytes > 0.
[[gnu::always_inline]] inline void prefetch_bytes(const void* start, std::size_t bytes = 1) {
  const auto* const first = static_cast<const char*>(start);
#pragma GCC unroll 16
  for (std::size_t at = 0; at + 1 < bytes; at += kCacheLineBytes) __builtin_prefetch(first + at);
  __builtin_prefetch(first + (bytes - 1));
  asm volatile("");  // GCC 12 drops the call of a function that only prefetches.
}

/// Starts loading a shared record of the usual size. Its reference count lies before it.
[[gnu::always_inline]] inline void prefetch_record(const Record* record) {
  constexpr std::size_t kCountBytes = 16, kUsualBytes = 96;
  if (record) prefetch_bytes(reinterpret_cast<const char*>(record) - kCountBytes, kCountBytes + kUsualBytes);
}

/// An input that an agent will probably get soon.
struct ComingInput {
  const Record* message = nullptr;  ///< The body as the outermost layer gets it. It is null for other inputs.
  AgentId from = kNobody;
  std::optional<TimerKey> timer{};
};

/// A protocol or layer that can tell which memory a step will need. A layer must never replace its inner protocol.
class Prefetchable {
 public:
  /// Returns how many bytes at the start of the object a usual step uses. The caller loads them before level 0.
  virtual std::size_t hot_bytes() const = 0;
  /// Level 0 loads what the object and the message point to, and levels 1 and 2 follow the pointers in what the level
  /// before has loaded. Any call may be omitted. Returns false if the input will hardly reach the inner protocol.
  virtual bool prefetch(int level, const ComingInput& input) const = 0;

 protected:
  ~Prefetchable() = default;
};

}  // namespace conclave
