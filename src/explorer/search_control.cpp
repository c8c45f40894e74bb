#include "explorer/search_control.hpp"

#include <sys/mman.h>

#include <new>
#include <stdexcept>
#include <utility>

#include "process/interrupt.hpp"
#include "process/jobs.hpp"

namespace conclave {

SearchControl::SearchControl(const ExplorationMonitor& monitor, std::uint64_t limit_s)
    : monitor_(monitor), limit_s_(static_cast<double>(limit_s)) {
  void* shared = ::mmap(nullptr, sizeof *schedules_, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) throw std::bad_alloc();
  schedules_ = new (shared) std::atomic<std::uint64_t>(0);
}

SearchControl::~SearchControl() {
  ::munmap(schedules_, sizeof *schedules_);
}

bool SearchControl::should_stop(double grace_s) const {
  return interrupt_asked || past_limit(grace_s);
}

std::optional<std::string> SearchControl::in_child(const Workers::Job& job, double grace_s) const {
  if (interrupt_asked) return std::nullopt;
  Workers child(1, kNoTimeLimit);
  child.start(0, job);
  std::optional<double> interrupted_s;
  while (!past_limit(grace_s) && !(interrupted_s && elapsed_s() >= *interrupted_s + grace_s)) {
    for (Workers::Ended& ended : child.wait()) {
      if (ended.crash.empty()) return std::move(ended.output);
      if (interrupt_asked) return std::nullopt;
      throw std::runtime_error(ended.crash);
    }
    monitor_.progress(*schedules_);
    if (interrupt_asked && !interrupted_s) {
      interrupted_s = elapsed_s();
      child.interrupt();
    }
  }
  return std::nullopt;
}

}  // namespace conclave
