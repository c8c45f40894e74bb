// Events in canonical order: by time, then by agent, then by the agent's own event number.
#pragma once

#include <cstdint>
#include <vector>

#include "trace/packed_events.hpp"

namespace conclave {

class OrderedEvents {
 public:
  /// Takes the events before `until`, and moves the others to the end of `later`; `events` is empty then. What was held
  /// before is forgotten. They are in no order until sort().
  void take(PackedEvents& events, PackedEvents& later, Time until);
  /// Once is enough, on any thread.
  void sort();

  std::size_t size() const { return places_.size(); }
  /// The event of that rank, in `shortened` if it is short. Requires sort(), and that each is asked for once.
  const Event& at(std::size_t rank, Event& shortened) {
    if (prefetches_) events_.prefetch_after(rank);
    return events_.unpack(rank, shortened);
  }
  /// Forgets them; their room is used again.
  void clear();

 private:
  static std::uint32_t position(std::uint64_t place) { return static_cast<std::uint32_t>(place); }
  void sort_places();
  void order_equals();

  PackedEvents events_;
  /// When they happened (the upper half, from the first on) and where they stand (the lower half).
  Room<std::uint64_t> places_;
  int bits_ = 0;  ///< of the longest offset
  bool sorted_ = false;
  bool prefetches_ = false;
};

}  // namespace conclave
