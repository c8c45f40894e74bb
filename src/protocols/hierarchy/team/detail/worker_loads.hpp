// The tasks that a manager expects each worker to have, and from them the time at which the worker is free. A manager
// and its model in forecasts, SimulatedManager, share this account, so that both see the same workers as late or idle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

/// A task that takes this long may end so much later at an idle worker, and still counts as equally well placed.
constexpr Duration tolerated_delay(Duration takes) {
  return takes / 8;
}

/// Undoes the bookings that a pass of dispatching has made in the workforce for tasks that still wait.
void cancel_provisional_bookings(Workforce& workforce, Time now, const std::vector<Workforce::Choice>& bookings);

/// Each transition also updates the worker's free time in the manager's `workforce`.
class WorkerLoads {
 public:
  struct Booking {
    AgentId worker = kNobody;
    /// The task's execution time, without waiting.
    Duration takes{};
    /// The time until which the task occupies its slots.
    Time end{};
    std::uint32_t slots = 1;
    std::uint64_t memory = 0;
  };

  void clear() { loads_.clear(); }
  /// Requires a worker of the workforce.
  void book(Workforce& workforce, const Booking& booking);
  /// Enters a booking from before clear(). A worker with one core is assumed to begin all its tasks anew.
  void rebook(Workforce& workforce, Time now, const Booking& booking);
  /// Requires a booking that has been entered, or one for kNobody.
  void release(Workforce& workforce, Time now, const Booking& booking);
  /// If the chosen worker should be free by now but is not, assumes that it needs as long again as it is late. Returns
  /// true in that case, and the caller must choose again.
  bool postpone_if_late(Workforce& workforce, Time now, const Workforce::Choice& choice);

  std::uint32_t tasks(AgentId worker) const;
  /// The number of workers that have had a task, or were idle when they were chosen.
  std::size_t workers_seen() const { return loads_.size(); }

 private:
  struct Load {
    std::uint32_t tasks = 0;
    /// The sum of these tasks' execution times.
    Duration backlog{};
    /// When the worker should have a free core.
    Time due{};
  };

  Load& add(const Booking& booking);

  std::map<AgentId, Load> loads_;
};

}  // namespace conclave
