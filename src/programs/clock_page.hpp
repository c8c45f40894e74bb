// The clock of a program in simulated time, in memory that it shares with the simulator. A program that asks what time
// it is finds the answer there by itself, where else it would have to be stopped and answered each time.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>

namespace conclave {

inline constexpr std::int64_t kSecond = 1'000'000'000;
/// What its clocks show when the run begins.
inline constexpr std::int64_t kBooted = 1000 * kSecond;
inline constexpr std::int64_t kEpoch = 1'700'000'000 * kSecond;

class ClockPage {
 public:
  ClockPage();
  ~ClockPage();
  ClockPage(const ClockPage&) = delete;
  ClockPage& operator=(const ClockPage&) = delete;

  /// A new step begins at `now`, in ns since the run began.
  void begin_step(std::int64_t now);
  /// What the wall clock shows when the monotonic clock shows `kBooted`.
  std::int64_t epoch() const;
  void set_epoch(std::int64_t epoch);
  /// One look at the clock; each shows a little more than the last.
  std::int64_t look();

  /// Puts the page into a process, in place of the functions at `vdso` by which the kernel lets programs read clocks.
  /// Requires that the process is traced, asks for PTRACE_O_TRACESYSGOOD and has stopped at the end of an exec.
  /// False if that is not possible here.
  bool install(pid_t process, std::uint64_t vdso) const;

 private:
  struct Shared;
  Shared* shared_ = nullptr;
  std::unique_ptr<Shared> alone_;  ///< if there is no shared memory
  int id_ = -1;                    ///< of the shared memory
};

}  // namespace conclave
