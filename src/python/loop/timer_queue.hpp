// The timers of one event loop. The engine fires one at a time; this queue knows which others are due then.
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
  std::int64_t due_ns = 0;
};

/// Timers leave it by value: dropping a Python object can run code that uses the queue.
class TimerQueue {
 public:
  void add(LoopTimer timer);
  bool contains(std::uint64_t number) const { return timers_.contains(number); }
  std::optional<LoopTimer> take(std::uint64_t number);
  /// Returns the timers in the order of their numbers.
  std::vector<LoopTimer> take_all();
  /// Returns the timers that are due at this time, the earliest first.
  std::vector<LoopTimer> take_due(std::int64_t now_ns);

 private:
  /// Requires that the timer is listed.
  LoopTimer remove(std::uint64_t number);

  std::map<std::uint64_t, LoopTimer> timers_;
  std::set<std::pair<std::int64_t, std::uint64_t>> by_due_time_;  ///< due time and number
};

}  // namespace conclave::python
