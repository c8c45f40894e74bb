// Events in canonical order: by time, then by agent, then by the agent's own event number.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/trace/packed_events.hpp"

namespace conclave {

class OrderedEvents {
 public:
  /// Replaces the contents by the events before `until`, unsorted. Moves the other events to the end of `later`, and
  /// leaves `events` empty.
  void take(PackedEvents& events, PackedEvents& later, Time until);
  /// Sorts the events. It may run on another thread than take(), and further calls do nothing.
  void sort();

  std::size_t size() const { return places_.size(); }
  /// Returns the event at `rank`, using `shortened` as storage if it was packed. Requires sort(). Call it only once for
  /// each rank.
  const Event& at(std::size_t rank, Event& shortened) {
    if (prefetches_) events_.prefetch_after(rank);
    return events_.unpack(rank, shortened);
  }
  /// Removes all events, and keeps the memory.
  void clear();

 private:
  static std::uint32_t position(std::uint64_t place) { return static_cast<std::uint32_t>(place); }
  void sort_places();
  void order_equals();

  PackedEvents events_;
  /// One sort key for each event: its time offset from the earliest event in the upper 32 bits, and its position in
  /// `events_` in the lower.
  Room<std::uint64_t> places_;
  int bits_ = 0;  ///< the bit width of the largest offset
  bool sorted_ = false;
  bool prefetches_ = false;
};

}  // namespace conclave
