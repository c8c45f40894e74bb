// Ends a wait in compiled code, such as a receive call of ZeroMQ, which no simulated event could ever end.
//
// Such a wait uses no CPU time, and the interpreter does not run, so a timer of the real clock looks for it. It first
// interrupts the wait, and `conclave/_interpreter/_waits.py` raises an error in the agent. If the code waits again, it
// prints the agent's stack and ends the process.
#pragma once

#include <ctime>
#include <optional>

namespace conclave::python {

/// Watches the thread that has constructed it, for as long as it exists.
class WaitWatchdog {
 public:
  WaitWatchdog();
  ~WaitWatchdog();
  WaitWatchdog(const WaitWatchdog&) = delete;
  WaitWatchdog& operator=(const WaitWatchdog&) = delete;

 private:
  std::optional<timer_t> timer_;  ///< empty if the system has refused to create it
};

}  // namespace conclave::python
