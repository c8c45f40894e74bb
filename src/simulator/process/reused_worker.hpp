// Does numbered jobs one after the other in a child process, which stays for the next job while that is safe. A job
// that crashes after another one is repeated in a fresh process, so a crash is always the job's own. With the
// environment variable CONCLAVE_PROCESS_PER_RUN=1, no process does a second job.
//
// A run with Python always has its own process, because the standard library and installed packages keep state. Sweeps
// and `--seeds` load the scenario before they fork, and `conclave test` starts the interpreter.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "simulator/process/workers.hpp"

namespace conclave {

struct NumberedJobs {
  std::function<std::string(std::size_t)> job;  ///< in the child: returns the result of the job with this number
  std::function<bool()> reusable;               ///< in the child, after a job: whether it can do another
  std::chrono::nanoseconds time_limit{};        ///< The limit applies to each job, as in Workers.
  std::uint64_t memory_limit_bytes = 0;
};

class ReusedWorker {
 public:
  /// Borrows the jobs.
  explicit ReusedWorker(const NumberedJobs& jobs);
  ~ReusedWorker();
  ReusedWorker(const ReusedWorker&) = delete;
  ReusedWorker& operator=(const ReusedWorker&) = delete;

  /// Waits for the job to end. Its number is the result's tag. Throws std::runtime_error when no process can be made.
  Workers::Ended run(std::size_t number);

 private:
  Workers::Ended attempt(std::size_t number);
  void start(std::size_t number);
  /// Returns nothing if the child has closed the socket instead.
  std::optional<std::string> read_result();
  void close_socket();

  const NumberedJobs& jobs_;
  Workers process_;
  int socket_ = -1;  ///< carries numbers to the child, and back the results of all its jobs but the last
};

}  // namespace conclave
