// An external program in a child process, which communicates through its standard input and output. The simulator
// writes one line at a time and waits until the program is idle, so the answers do not depend on the machine's speed.
//
// Its CPU time, memory and output are limited, so that a runaway program cannot block the run or exhaust the machine.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "protocols/programs/program_folder.hpp"

namespace conclave {

struct ProgramCommand {
  std::vector<std::string> words;         ///< the file and its arguments; started without a shell
  std::vector<std::string> environment;   ///< NAME=value, beside the user's own
  std::uint64_t memory_bytes = 0;         ///< the limit on its data (RLIMIT_DATA); 0 for none
  std::uint64_t seed = 0;                 ///< for the random bytes that it gets from the system
  std::uint64_t process_number = 0;       ///< determines its simulated process ID
  Duration busy_limit{};                  ///< CPU time that it may use for one input
  std::shared_ptr<ProgramFolder> folder;  ///< its working folder; required
};

/// The limit in bytes on a program's output in one step, and on its unread input. A program that exceeds it is stopped.
inline constexpr std::size_t kProgramOutputMax = 64u << 20;
/// How many of the latest lines are kept to explain a failure.
inline constexpr std::size_t kLastLinesMax = 32;

class Program {
 public:
  virtual ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  /// Writes a line to the program's input, and appends the newline.
  void write_line(std::string_view line);
  /// Runs the program at this simulated time until it is idle.
  void run(Time now);
  /// Sets how far its wall clock is ahead of its monotonic clock from the next run() on. It has no effect in real time.
  virtual void set_wall_offset(Duration) {}
  /// When the program must run next if it gets no input.
  virtual Time wakes() const = 0;

  /// Whole lines that it has written since the last call.
  std::vector<std::string> take_output() { return take_lines(output_); }
  std::vector<std::string> take_log() { return take_lines(log_); }
  /// Whether its output ends with a line that has no newline yet. Requires that take_output() was called.
  bool has_unfinished_line() const { return !output_.text.empty(); }
  /// The reason why the program has ended; nothing while it runs.
  const std::optional<std::string>& ended() const { return ended_; }
  /// The last lines of its output and its log, including unfinished ones.
  std::string last_lines() const;

 protected:
  Program() = default;
  /// Called between fork and exec, so it must be async-signal-safe. On failure it returns false and sets errno.
  using Prepare = bool (*)();
  /// Starts the program. Throws UserError if it cannot be started.
  void start(const ProgramCommand& command, Prepare prepare);
  /// Kills the program and all its descendants. The destructor of each derived class must call it.
  void end();

  /// Called in the parent after the fork, possibly before the child's exec.
  virtual void attach() {}
  /// Waits until the program is idle.
  virtual void settle(Time now) = 0;
  /// Waits for the killed process, so that it leaves no zombie.
  virtual void reap() = 0;

  /// Reads the available output and log. Returns false if there was none.
  bool drain();
  /// Writes pending input, as far as the pipe has room.
  void feed();
  bool has_read_all_input() const;
  /// True if the program's input pipe was made non-blocking, so that it polls for input.
  bool reads_without_waiting() const { return reads_without_waiting_; }
  /// Whether the file is the pipe through which it gets its input.
  bool is_input(const struct stat& file) const {
    return file.st_ino == input_id_.st_ino && file.st_dev == input_id_.st_dev;
  }
  /// Stops the program if it has spent too long on this step. Returns true if it has ended. It is cheap enough for any
  /// loop.
  bool stop_if_overdue();
  void stop(std::string why);
  /// Records how the program has ended. `status` is that of waitpid.
  void note_end(int status);

  pid_t pid_ = -1;

 private:
  struct Writing {
    int fd = -1;
    std::string text{};             ///< the output that has not been taken yet
    std::vector<std::string> last;  ///< the latest lines, the newest at the end
  };
  bool drain(Writing& stream);
  static std::vector<std::string> take_lines(Writing& stream);

  int input_ = -1;
  struct stat input_id_ {};
  bool reads_without_waiting_ = false;
  std::string unread_;
  Writing output_, log_;
  std::size_t written_ = 0;  ///< the bytes that it has written in this step
  std::optional<std::string> ended_;
  std::shared_ptr<ProgramFolder> folder_;
  std::string mark_;  ///< an environment entry that identifies the program's descendants
  Duration busy_limit_{};
  /// The state of stop_if_overdue() in this step. Most steps end before the first check, and never read the CPU time.
  struct BusyChecks {
    Duration next{};  ///< on the machine's clock
    int count = 0;
    Duration first_cpu_time{};
  } busy_;
};

/// Starts a program that runs in real time. The simulation keeps pace with the machine's clock, so runs are not
/// reproducible. Throws UserError if the program cannot be started.
std::unique_ptr<Program> start_real_program(const ProgramCommand& command);

}  // namespace conclave
