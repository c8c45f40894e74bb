// The threads of the windowed executor.
#pragma once

#include <atomic>
#include <barrier>
#include <cstddef>
#include <exception>
#include <functional>
#include <thread>
#include <utility>
#include <vector>

namespace conclave {

/// Threads that run the workers of a window together, the calling thread among them. There are more workers than
/// threads: a broadcast reaches its receivers one after the other, so in one window neighbours have work, others none.
class WindowCrew {
 public:
  /// Requires threads >= 1.
  WindowCrew(std::size_t workers, unsigned threads)
      : errors_(workers), taken_(workers), count_(threads), go_(threads), done_(threads) {
    try {
      for (unsigned i = 1; i < threads; i++) threads_.emplace_back([this, i] { serve(i); });
    } catch (...) {  // for example, no memory is left for a stack
      for (std::size_t missing = threads_.size() + 1; missing < threads; missing++) go_.arrive_and_drop();
      join_threads();
      throw;
    }
  }
  ~WindowCrew() { join_threads(); }

  /// Calls job(i) for each worker by its place, in parallel; rethrows the first error.
  void together(const std::function<void(std::size_t)>& job) {
    job_ = &job;
    for (std::atomic_flag& taken : taken_) taken.clear(std::memory_order_relaxed);
    go_.arrive_and_wait();
    work(0);
    done_.arrive_and_wait();
    for (std::exception_ptr& error : errors_)
      if (error) std::rethrow_exception(std::exchange(error, nullptr));
  }

 private:
  void join_threads() {
    job_ = nullptr;
    go_.arrive_and_wait();
    for (std::thread& thread : threads_) thread.join();
  }

  void serve(std::size_t thread) {
    for (;;) {
      go_.arrive_and_wait();
      if (!job_) return;
      work(thread);
      done_.arrive_and_wait();
    }
  }

  /// First the same workers as always, whose memory is near this core; then what the others have left, from the end.
  void work(std::size_t thread) {
    for (std::size_t i = thread; i < taken_.size(); i += count_) attempt(i);
    for (std::size_t i = taken_.size(); i-- > 0;) attempt(i);
  }

  void attempt(std::size_t i) {
    if (taken_[i].test_and_set(std::memory_order_relaxed)) return;
    try {
      (*job_)(i);
    } catch (...) {
      errors_[i] = std::current_exception();
    }
  }

  std::vector<std::exception_ptr> errors_;  ///< by worker
  std::vector<std::atomic_flag> taken_;     ///< by worker
  const std::size_t count_;                 ///< of threads
  const std::function<void(std::size_t)>* job_ = nullptr;
  std::barrier<> go_;
  std::barrier<> done_;
  std::vector<std::thread> threads_;
};

}  // namespace conclave
