// Runs many short jobs in child processes. Each fork server takes a job number from a shared queue, has its worker
// process do the job, supervises it and reports the result. So no core waits while the parent stores results. The
// servers are forked before the parent grows, which keeps each later fork cheap.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <functional>
#include <vector>

#include "simulator/process/reused_worker.hpp"

namespace conclave {

class ForkServerPool {
 public:
  struct Work {
    std::function<void()> prepare;  ///< It runs in each server, before that forks.
    NumberedJobs jobs;
  };

  /// Throws std::runtime_error when no process can be made.
  ForkServerPool(std::size_t count, const Work& work);
  /// Kills what is still running.
  ~ForkServerPool() { end(); }
  ForkServerPool(const ForkServerPool&) = delete;
  ForkServerPool& operator=(const ForkServerPool&) = delete;

  /// While jobs are short, the pool accepts more of them than can run at once.
  bool full() const { return under_way_ >= servers_.size() + ahead_; }
  bool idle() const { return under_way_ == 0; }
  /// Requires !full(). Jobs begin in this order, and their time counts from then.
  void add(std::size_t number);
  /// Returns the jobs that have ended, with their numbers as tags. It waits briefly if there is none. Throws
  /// std::runtime_error when a fork server is gone, or can make no process.
  std::vector<Workers::Ended> wait();

 private:
  struct ForkServer {
    pid_t process;
    int reports;
  };
  void open(const Work& work);
  void end();

  std::array<int, 2> queue_{-1, -1};  ///< a pipe of numbers
  std::vector<ForkServer> servers_;
  std::size_t under_way_ = 0;
  std::size_t ahead_ = 0;  ///< jobs that may wait in the queue
};

/// Does the jobs 0 to count - 1, `parallel` at a time, and calls `collect` as each one ends. Once `interrupt_asked` is
/// set, running jobs are killed without a result.
void run_in_pool(std::size_t count, unsigned parallel, const ForkServerPool::Work& work,
                 const std::function<void(Workers::Ended&&)>& collect);

}  // namespace conclave
