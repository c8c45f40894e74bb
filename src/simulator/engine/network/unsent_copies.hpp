// The copies that an outage or a crash takes from their sender's queue. A receiver records such a loss only when the
// copy would have arrived, so without these the queue of a dead host would stay in flight at the end of a run.
#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <vector>

#include "core/time.hpp"

namespace conclave {

class UnsentCopies {
 public:
  /// Adds a copy that its sender loses at `lost_at`, and whose event is due at `due_at`. Several threads may call it at
  /// once.
  void add(Time lost_at, Time due_at) {
    const std::scoped_lock lock(mutex_);
    copies_.push_back({lost_at, due_at});
  }

  /// Returns the number of copies that were lost by this time, and whose events come later.
  std::uint64_t unrecorded_at(Time end) const {
    const auto is_unrecorded = [end](const Copy& copy) { return copy.lost_at <= end && end < copy.due_at; };
    return static_cast<std::uint64_t>(std::ranges::count_if(copies_, is_unrecorded));
  }

 private:
  struct Copy {
    Time lost_at;
    Time due_at;
  };

  std::mutex mutex_;
  std::vector<Copy> copies_;
};

}  // namespace conclave
