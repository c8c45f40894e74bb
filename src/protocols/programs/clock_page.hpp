// The clock of a program in simulated time, in memory that it shares with the simulator. The program reads the time
// there by itself, so it need not be stopped and answered for each reading.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>

namespace conclave {

inline constexpr std::int64_t kSecond = 1'000'000'000;
/// The times that a program's monotonic clock and wall clock show when the run begins.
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
  /// The time that the wall clock shows when the monotonic clock shows `kBooted`.
  std::int64_t epoch() const;
  void set_epoch(std::int64_t epoch);
  /// Reads the clock. Each reading is a little later than the one before.
  std::int64_t look();

  /// Puts the page into a process, in place of the functions at `vdso` by which the kernel lets programs read clocks.
  /// Requires that the process is traced, asks for PTRACE_O_TRACESYSGOOD and has stopped at the end of an exec.
  /// Returns false if that is not possible here.
  bool install(pid_t process, std::uint64_t vdso) const;

 private:
  struct Shared;
  Shared* shared_ = nullptr;
  std::unique_ptr<Shared> alone_;  ///< used if there is no shared memory
  int id_ = -1;                    ///< the id of the shared memory
};

}  // namespace conclave
