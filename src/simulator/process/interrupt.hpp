// Ctrl-C: the first asks a command to end well, another one kills. `timeout` and some terminals signal a process and
// its group, so what comes within a moment of the first is the same request.
#pragma once

#include <atomic>
#include <chrono>
#include <csignal>

#include "simulator/trace/interruption.hpp"

namespace conclave {

namespace interrupt_detail {
using Clock = std::chrono::steady_clock;
inline constexpr Clock::duration kMoment = std::chrono::seconds(1);
inline std::atomic<Clock::rep> first = 0;

inline void hear(int signal) {
  const Clock::rep now = Clock::now().time_since_epoch().count();
  Clock::rep none = 0;
  if (!first.compare_exchange_strong(none, now) && now - first > kMoment.count()) {
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  }
  interrupt_asked = true;
}
}  // namespace interrupt_detail

/// Requires `interrupt_asked`.
inline interrupt_detail::Clock::duration time_since_interrupt() {
  using Clock = interrupt_detail::Clock;
  return Clock::now().time_since_epoch() - Clock::duration(interrupt_detail::first.load());
}

/// From here on a command looks at `interrupt_asked`, and ends with kExitInterrupted.
inline void hear_interrupts() {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) std::signal(signal, interrupt_detail::hear);
}

}  // namespace conclave
