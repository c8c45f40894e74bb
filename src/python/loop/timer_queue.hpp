// The timers of one event loop. The engine fires each in a step of its own; this queue knows which others are due then.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "python/cpython/object.hpp"

namespace conclave::python {

struct LoopTimer {
  std::uint64_t number = 0;
  double deadline_seconds = 0;
  Object handle{};  ///< the handle to run; if null, `future` gets the result None
  Object future{};
  Object owner{};  ///< the task that has set it, or None; if null, the task that awaits `future`
  std::int64_t due_ns = 0;

  /// Fills in `owner` if it is null.
  Py find_owner();
};

/// Timers leave it by value: dropping a Python object can run code that uses the queue.
class TimerQueue {
 public:
  void add(LoopTimer timer);
  bool contains(std::uint64_t number) const { return timers_.contains(number); }
  std::optional<LoopTimer> take(std::uint64_t number);
  /// Returns the timers in the order of their numbers.
  std::vector<LoopTimer> take_all();

  /// Marks the timers up to this time as due.
  void advance(std::int64_t now_ns);
  bool any_due() const { return !due_.empty(); }
  /// Both return the timers in the order in which they became due.
  std::vector<LoopTimer> take_due();
  std::vector<LoopTimer> take_due_of(Py owner);

 private:
  struct Listed {
    LoopTimer timer;
    std::uint64_t due_rank = 0;  ///< 0 until it is due
  };
  /// Requires that the timer is listed.
  LoopTimer remove(std::uint64_t number);

  std::map<std::uint64_t, Listed> timers_;
  std::set<std::pair<std::int64_t, std::uint64_t>> pending_;  ///< due time and number
  std::map<std::uint64_t, std::uint64_t> due_;                ///< numbers by rank
  std::set<std::pair<Py, std::uint64_t>> due_by_owner_;       ///< owner and rank
  std::uint64_t last_rank_ = 0;
};

}  // namespace conclave::python
