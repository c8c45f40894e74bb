#include "simulator/process/interrupt_timer.hpp"

#include <cerrno>
#include <csignal>
#include <system_error>

#include "simulator/process/interrupt.hpp"

namespace conclave {

InterruptTimer::InterruptTimer(std::chrono::nanoseconds limit) : deadline_(std::chrono::steady_clock::now() + limit) {
  constexpr time_t kGraceSeconds = 10;
  hear_interrupts();

  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGTERM;
  if (timer_create(CLOCK_MONOTONIC, &event, &timer_) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create a timer");

  const auto whole = std::chrono::duration_cast<std::chrono::seconds>(limit);
  const itimerspec times{.it_interval = {kGraceSeconds, 0}, .it_value = {whole.count(), (limit - whole).count()}};
  timer_settime(timer_, 0, &times, nullptr);
}

InterruptTimer::~InterruptTimer() {
  timer_delete(timer_);
}

}  // namespace conclave
