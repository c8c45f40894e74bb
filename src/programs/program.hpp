// A program that runs beside the simulator, as a process of its own, and speaks through its standard input and output.
// The simulator gives it one line at a time and waits until it has nothing left to do; so its answers do not hang on
// how fast the machine is.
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

namespace conclave {

/// A temporary folder that is removed with its contents when this object is destroyed.
class ProgramFolder {
 public:
  /// Throws UserError.
  ProgramFolder();
  ~ProgramFolder();
  ProgramFolder(const ProgramFolder&) = delete;
  ProgramFolder& operator=(const ProgramFolder&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

struct ProgramCommand {
  std::vector<std::string> words;         ///< the file and its arguments; started without a shell
  std::vector<std::string> environment;   ///< NAME=value, beside the user's own
  std::uint64_t memory_bytes = 0;         ///< that it may write to
  std::uint64_t seed = 0;                 ///< of what it draws from the system
  std::uint64_t process_number = 0;       ///< determines its simulated process ID
  Duration busy_limit{};                  ///< CPU time that it may use for one input
  std::shared_ptr<ProgramFolder> folder;  ///< its working folder; required
};

/// What a program may write without a break. One that writes more is stopped.
inline constexpr std::size_t kProgramOutputMax = 64u << 20;
/// Lines that are kept to explain an end.
inline constexpr std::size_t kLastLinesMax = 32;

class Program {
 public:
  virtual ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  /// Gives it a line to read, without its end.
  void hear(std::string_view line);
  /// Lets it do all that it does at this instant.
  void run(Time now);
  /// How far its wall clock is ahead of its monotonic clock from the next run() on. No effect in real time.
  virtual void set_wall_offset(Duration) {}
  /// When it wants to go on although it hears nothing.
  virtual Time wakes() const = 0;

  /// Whole lines that it has written since the last call.
  std::vector<std::string> take_output() { return take_lines(output_); }
  std::vector<std::string> take_log() { return take_lines(log_); }
  /// Whether its output ends with a line that has no newline yet. Requires that take_output() was called.
  bool has_unfinished_line() const { return !output_.text.empty(); }
  /// Why it does not run any more; nothing while it does.
  const std::optional<std::string>& ended() const { return ended_; }
  /// The end of what it has written, whole lines or not.
  std::string last_lines() const;

 protected:
  Program() = default;
  /// Called between fork and exec: only what is safe there. False with errno set if it did not work.
  using Prepare = bool (*)();
  /// Starts it. Throws UserError if it cannot be started.
  void start(const ProgramCommand& command, Prepare prepare);
  /// Ends it and all that it has left behind. To be called by the destructors of those who derive.
  void end();

  /// The child is there, but need not be the program yet.
  virtual void attach() {}
  /// Waits until it has nothing left to do.
  virtual void settle(Time now) = 0;
  /// Sees off a process that was killed.
  virtual void reap() = 0;

  /// Takes over what it has written; false if there was nothing.
  bool drain();
  /// Gives it what still waits to be read, as far as the pipe has room.
  void feed();
  bool has_heard_all() const;
  /// Whether its input never lets it wait: it then asks the system when there is more.
  bool reads_without_waiting() const { return reads_without_waiting_; }
  /// Whether the file is the pipe through which it gets its input.
  bool is_input(const struct stat& file) const {
    return file.st_ino == input_id_.st_ino && file.st_dev == input_id_.st_dev;
  }
  /// Stops it if it has spent too long on this step. Returns true if it has ended. Cheap enough for any loop.
  bool stop_if_overdue();
  void stop(std::string why);
  /// Notes how it ended. `status` is that of waitpid.
  void note_end(int status);

  pid_t pid_ = -1;

 private:
  struct Writing {
    int fd = -1;
    std::string text{};             ///< not taken yet
    std::vector<std::string> last;  ///< lines, the newest at the end
  };
  bool drain(Writing& stream);
  static std::vector<std::string> take_lines(Writing& stream);

  int input_ = -1;
  struct stat input_id_ {};
  bool reads_without_waiting_ = false;
  std::string unread_;
  Writing output_, log_;
  std::size_t written_ = 0;  ///< in this step, in bytes
  std::optional<std::string> ended_;
  std::shared_ptr<ProgramFolder> folder_;
  std::string mark_;  ///< in the environment of all that it starts
  Duration busy_limit_{};
  /// Of this step. Most steps end before the first check, so they never read the CPU time.
  struct BusyChecks {
    Duration next{};  ///< on the machine's clock
    int count = 0;
    Duration first_cpu_time{};
  } busy_;
};

/// A program that lives in the time of the machine. The simulation then keeps step with that: no two runs are the same.
/// Throws UserError if it cannot be started.
std::unique_ptr<Program> start_real_program(const ProgramCommand& command);

}  // namespace conclave
