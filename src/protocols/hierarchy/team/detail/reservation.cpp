#include "protocols/hierarchy/team/detail/reservation.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

std::optional<Reservation> Reservation::earliest(const WorkerResources& needs, WorkerResources free,
                                                 const Running& running, Time now) {
  Time start = now;
  for (const auto& [end, held] : running) {
    // All tasks that end at the reserved time add to what is spare.
    if (end > start && free.covers(needs)) break;
    start = std::max(start, end);
    free.cores += held.cores;
    free.memory += held.memory;
  }

  if (!free.covers(needs)) return std::nullopt;
  return Reservation(start, free.less(needs));
}

void Reservation::note_backfill(const WorkerResources& needs, Time end) {
  CONCLAVE_ASSERT(admits(needs, end));
  if (end > start_) spare_ = spare_.less(needs);
}

}  // namespace conclave
