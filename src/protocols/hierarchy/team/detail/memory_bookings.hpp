// The memory that the planned tasks of one worker hold. Each booking counts from now until its end, because a worker
// starts its tasks in order.
#pragma once

#include <cstdint>
#include <map>

#include "core/time.hpp"

namespace conclave {

class MemoryBookings {
 public:
  /// Books `bytes` until `end`, for a task whose cores are free at `cores_free`.
  void book(Time end, std::uint64_t bytes, std::uint64_t limit, Time cores_free);
  /// Does nothing if there is no such booking.
  void release(Time end, std::uint64_t bytes);

  /// The first time, from `from` on, at which `bytes` of `limit` are free. Requires bytes <= limit.
  Time first_fit(std::uint64_t bytes, std::uint64_t limit, Time from) const;
  /// The first time, from `from` on, at which no booked task waits for memory. Such a task holds up all behind it.
  Time unblocked(Time from) const;

 private:
  struct Booking {
    std::uint64_t bytes = 0;
    /// The end of the task's wait for memory, or time 0 if it does not wait for that.
    Time blocked_until{};
  };

  std::multimap<Time, Booking> by_end_;
};

}  // namespace conclave
