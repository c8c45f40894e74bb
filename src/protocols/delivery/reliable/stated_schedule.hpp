// A retry schedule that the user has written down, usually to copy that of a real system.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>

#include "protocols/delivery/reliable/reliable_options.hpp"

namespace conclave {

/// The reason of a dead letter that has used up its `attempts`.
inline constexpr std::string_view kNoAttemptAnswered = "no answer to any attempt";

/// `given` tells whether the user has set an option. A `timeout` alone only replaces the measured one.
template <class Given>
bool states_schedule(const ReliableOptions& options, const Given& given) {
  return given("timeout") && (!given("timer") || options.timer == RetryTimer::fixed) &&
         std::ranges::any_of(std::array{"factor", "cap", "jitter", "attempts", "deadline"}, given);
}

/// The wait after an attempt, before jitter, if waits stop growing at `cap`. The first attempt has the number 1.
inline Duration scheduled_wait(const ReliableOptions& options, std::uint32_t attempt, Duration cap) {
  const Backoff backoff{options.factor, cap, BackoffJitter::none};
  Backoff::State state;
  for (std::uint32_t i = 0; i < attempt; i++)
    if (const Duration before = state.last; backoff.next(state, options.timeout, 0) == before) break;
  return state.last;
}

/// How long a sender waits before it asks again about a message that its receiver holds or has refused. The receiver
/// has answered, so the long waits at the end of a stated schedule do not apply.
inline Duration held_message_wait(const ReliableOptions& options) {
  if (!options.follows_schedule()) return options.cap;
  return std::min(options.cap, std::max(options.timeout, ReliableOptions().cap));
}

}  // namespace conclave
