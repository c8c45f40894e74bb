// The reservation of EASY backfilling (Lifka 1995; Mu'alem and Feitelson 2001), for cores and memory: when a waiting
// task will fit on one worker, and what is spare there at that time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/time.hpp"

namespace conclave {

/// Cores and bytes of memory that a task needs, or that a worker has free.
struct WorkerResources {
  std::int64_t cores = 0;
  std::uint64_t memory = 0;

  bool covers(const WorkerResources& needs) const { return needs.cores <= cores && needs.memory <= memory; }
  /// Requires covers().
  WorkerResources less(const WorkerResources& needs) const { return {cores - needs.cores, memory - needs.memory}; }
};

class Reservation {
 public:
  /// The needs of a worker's running tasks, by their estimated ends.
  using Running = std::multimap<Time, WorkerResources>;

  /// Reserves the first time at which `needs` fit on a worker that has `free` now. A task beyond its estimate is
  /// expected to end now. Returns nothing if the running tasks do not free enough.
  static std::optional<Reservation> earliest(const WorkerResources& needs, WorkerResources free, const Running& running,
                                             Time now);

  Time start() const { return start_; }
  /// True if a task that starts now on this worker, and ends at `end`, does not delay the reserved one.
  bool admits(const WorkerResources& needs, Time end) const { return end <= start_ || spare_.covers(needs); }
  /// Such a task starts. Requires admits().
  void note_backfill(const WorkerResources& needs, Time end);

 private:
  Reservation(Time start, const WorkerResources& spare) : start_(start), spare_(spare) {}

  Time start_;
  /// What the reserved task and all that run beyond `start_` leave free.
  WorkerResources spare_;
};

}  // namespace conclave
