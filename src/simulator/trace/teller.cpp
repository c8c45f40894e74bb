#include "simulator/trace/teller.hpp"

#include <utility>

namespace conclave {

namespace {

/// Like condition_variable::wait(), whose symbol needs the libstdc++ of GCC 12. The wheel must load with that of
/// GCC 11.
void wait_for_change(std::condition_variable& changed, std::unique_lock<std::mutex>& lock, const auto& is_ready) {
  while (!is_ready()) changed.wait_for(lock, std::chrono::hours(1));
}

}  // namespace

void Teller::tell(PackedEvents& events, Time until) {
  take(events, until, here_);
  tell(here_);
  here_.clear();
}

void Teller::take(PackedEvents& events, Time until, OrderedEvents& taken) {
  for (std::size_t i = 0; i < later_.size(); i++) later_.move(i, events);
  later_.clear();
  taken.take(events, later_, until);
}

void Teller::tell(OrderedEvents& events) {
  events.sort();
  Event shortened;
  for (std::size_t i = 0; i < events.size(); i++) observers_.notify(events.at(i, shortened));
}

TellerThread::~TellerThread() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void TellerThread::tell(PackedEvents& events, Time until) {
  if (events.size() < kFew) {
    finish();
    return teller_.tell(events, until);
  }
  if (!thread_.joinable()) thread_ = std::thread([this] { serve(); });
  const bool behind = wait_for(kBatchesMax - 1) > 0;
  OrderedEvents& batch = batches_[given_ % kBatchesMax];
  teller_.take(events, until, batch);
  if (behind) batch.sort();  // the other thread has the most to do
  {
    const std::lock_guard lock(mutex_);
    given_++;
  }
  changed_.notify_all();
}

void TellerThread::finish() {
  wait_for(0);
}

/// Until no more batches than that are to be told; how many these are.
std::size_t TellerThread::wait_for(std::size_t most) {
  std::unique_lock lock(mutex_);
  wait_for_change(changed_, lock, [&] { return given_ - told_ <= most; });
  if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
  return given_ - told_;
}

std::exception_ptr TellerThread::tell(OrderedEvents& batch) {
  try {
    teller_.tell(batch);
    return nullptr;
  } catch (...) {
    return std::current_exception();
  }
}

void TellerThread::serve() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wait_for_change(changed_, lock, [this] { return over_ || given_ > told_; });
    if (given_ == told_) return;
    OrderedEvents& batch = batches_[told_ % kBatchesMax];
    if (!error_) {
      lock.unlock();
      std::exception_ptr error = tell(batch);
      lock.lock();
      error_ = std::move(error);
    }
    told_++;
    changed_.notify_all();
  }
}

}  // namespace conclave
