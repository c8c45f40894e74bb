// Which timer of a consensus protocol or client drives its retransmissions, so that results can say what it has cost.
// The timeouts of leaders need no declaration, because each expiry is a PhaseTimedOut event.
#pragma once

#include <cstdint>
#include <string_view>

namespace conclave {

struct RetryTimer {
  enum class Runs : std::uint8_t {
    until_progress,
    periodically,  ///< progress does not restart it, so only an expiry without progress counts
  };

  std::string_view option;  ///< that gives its duration
  std::uint32_t name = 0;   ///< of its TimerKey
  Runs runs = Runs::until_progress;
};

/// For a protocol to call before main. The strings must be literals.
bool declare_retry_timer(std::string_view protocol, RetryTimer timer);

/// Null if the protocol has declared none.
const RetryTimer* retry_timer_of(std::string_view protocol);

}  // namespace conclave
