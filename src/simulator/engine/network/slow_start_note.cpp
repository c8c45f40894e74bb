#include "simulator/engine/network/slow_start_note.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/units.hpp"

namespace conclave {

void SlowStartNote::offer(SerialisationRate rate, Duration latency, std::uint64_t bytes) {
  const Duration plain = latency + rate.of(bytes);
  const Duration delay = slow_start_delay(bytes, kInitialWindow, 2 * latency, rate.of(kSegmentBytes));
  if (delay < std::max(plain, delay_.load(std::memory_order_relaxed))) return;

  const std::scoped_lock lock(mutex_);
  worst_ = std::max(worst_, std::optional(std::tuple(delay, bytes, 2 * latency, plain)));
  delay_.store(std::get<0>(*worst_), std::memory_order_relaxed);
}

std::optional<Advisory> SlowStartNote::text() const {
  if (!worst_) return std::nullopt;
  const auto& [delay, bytes, round_trip, plain] = *worst_;
  return Advisory(
      "slow_start",
      fmt::format("`network.transport`: a message of {} takes {} on an idle path with a round trip of {}; TCP's slow "
                  "start would "
                  "make that about {}, which `transport: tcp` models",
                  rounded_bytes(bytes), rounded(plain), rounded(round_trip), rounded(plain + delay)),
      {{"bytes", bytes}, {"round_trip_ns", round_trip}, {"plain_ns", plain}, {"with_tcp_ns", plain + delay}});
}

}  // namespace conclave
