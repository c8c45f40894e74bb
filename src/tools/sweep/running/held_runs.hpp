// Delays the storing of a shard's failed runs. A scheduler that ends a job signals its processes one by one, so an
// external program can die, and fail its run, just before the shard learns that it is interrupted.
#pragma once

#include <chrono>
#include <deque>
#include <utility>
#include <vector>

#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

class HeldRuns {
 public:
  using Moment = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::milliseconds kDelay{500};

  /// `now` must not be earlier than in the previous call.
  void hold(RunRecord run, Moment now) { runs_.emplace_back(now + kDelay, std::move(run)); }

  /// Moves the runs whose delay is over to the end of `batch`.
  void release(Moment now, std::vector<RunRecord>& batch) {
    for (; !runs_.empty() && runs_.front().first <= now; runs_.pop_front())
      batch.push_back(std::move(runs_.front().second));
  }

  bool empty() const { return runs_.empty(); }

 private:
  std::deque<std::pair<Moment, RunRecord>> runs_;  ///< Each run is paired with the end of its delay.
};

}  // namespace conclave
