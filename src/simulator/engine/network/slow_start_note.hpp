// Finds the message of a run without TCP that slow start would have delayed most.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>

#include "core/advisory.hpp"
#include "core/estimates/tcp.hpp"
#include "simulator/engine/network/routes.hpp"

namespace conclave {

/// Thread-safe. The result does not depend on the order of the messages.
class SlowStartNote {
 public:
  static constexpr std::uint64_t kInitialWindow = 10;

  /// Messages of at most this size need not be offered.
  static constexpr std::uint64_t kBytesMin = kInitialWindow * kSegmentBytes;
  /// Considers a message on a path with this rate and one-way latency.
  void offer(SerialisationRate rate, Duration latency, std::uint64_t bytes);
  /// Returns nothing unless a message would take twice as long, and at least 100 ms longer.
  std::optional<Advisory> text() const;

 private:
  std::atomic<Duration> delay_{std::chrono::milliseconds(100)};
  std::mutex mutex_;
  /// The message that slow start would delay most: that delay, its bytes, its round trip and its time without TCP.
  std::optional<std::tuple<Duration, std::uint64_t, Duration, Duration>> worst_;
};

}  // namespace conclave
