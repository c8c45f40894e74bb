// Jobs in processes of their own, some at a time: a crash is a result like any other, and SimGrid's engine runs once
// per process. A job is a fork of this process, which has loaded everything already.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace conclave {

class Workers {
 public:
  /// In the child. What it returns comes back; an exception is a crash with its text for the reason.
  using Job = std::function<std::string()>;

  struct Ended {
    std::size_t tag = 0;  ///< as given to start()
    std::string output;   ///< what the job returned
    std::string crash;    ///< how it ended if it did not return: `signal 11 (Segmentation fault)`
    bool signalled = false;
    bool timed_out = false;
    bool out_of_memory = false;  ///< beyond the limit
    double wall_time_s = 0;
    bool interrupted = false;  ///< The signal was SIGTERM, SIGINT or SIGHUP, which says nothing about the job.
  };

  /// Jobs that take longer are killed, and those that hold more memory, which is looked at some times a second; 0 is no
  /// limit.
  Workers(unsigned jobs, std::chrono::nanoseconds limit, std::uint64_t memory_limit_bytes = 0);
  /// Kills what is still running.
  ~Workers();
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  bool full() const;
  bool idle() const;
  /// Requires !full(). Throws std::runtime_error when no process can be made.
  void start(std::size_t tag, const Job& job);
  /// Those that have ended; waits for one if there is none, but not for long.
  std::vector<Ended> wait();
  /// The same, but also returns as soon as `file` can be read, and sets `readable` then.
  std::vector<Ended> wait(int file, bool& readable);
  /// Requires one running job. It goes on as a new one: with this tag, the whole time limit and nothing printed.
  void begin_again(std::size_t tag);
  /// Passes on that somebody wants all this to end: Ctrl-C does not reach the jobs.
  void interrupt();

 private:
  struct Child;
  /// Kills those that hold too much.
  void look_at_memory();
  void finish(Child& child, bool timed_out, std::vector<Ended>& ended);

  const unsigned jobs_;
  const std::chrono::nanoseconds limit_;
  const std::uint64_t memory_limit_bytes_;
  std::chrono::steady_clock::time_point memory_looked_at_;
  std::vector<std::unique_ptr<Child>> children_;
};

}  // namespace conclave
