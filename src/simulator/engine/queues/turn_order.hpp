// A priority queue for the turns of a link's flows.
//
// Turns come in a few ascending series: those of new flows, and those of flows that have just sent a piece of one size.
// So a turn is appended to a sorted list if one can take it, and only the others need a heap.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <tuple>
#include <vector>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/queues/slot_list.hpp"

namespace conclave {

class TurnOrder {
 public:
  struct Turn {
    std::uint64_t start;  ///< The bytes that each flow has had when this turn is due.
    std::uint64_t order;  ///< It decides between equal starts. No two turns may have the same.
    std::uint32_t flow;
    std::uint8_t priority;  ///< A higher one goes first, whatever its start.
  };

  bool empty() const { return first_ == kNowhere; }
  /// The turn that is due next. Requires one.
  const Turn& first() const { return first_ == kHeap ? heap_.front() : series_[first_].front(); }
  /// Guesses the turn that comes so many after the first, for prefetching. Returns null if there is no guess.
  const Turn* guess(std::size_t later) const {
    return first_ < kSeries && later < series_[first_].size() ? &series_[first_][later] : nullptr;
  }

  void push(const Turn& turn) {
    std::size_t place = 0;
    while (place < kSeries && !series_[place].empty() && IsLater()(series_[place].back(), turn)) place++;
    if (empty() || IsLater()(first(), turn)) first_ = place;

    if (place < kSeries) return series_[place].push(turn);
    heap_.push_back(turn);
    std::ranges::push_heap(heap_, IsLater());
  }

  /// Removes the first turn, and returns it. Requires one.
  Turn pop() {
    const Turn turn = first();
    if (first_ == kHeap) {
      std::ranges::pop_heap(heap_, IsLater());
      heap_.pop_back();
    } else {
      series_[first_].drop(1);
    }

    first_ = heap_.empty() ? kNowhere : kHeap;
    for (std::size_t place = 0; place < kSeries; place++)
      if (!series_[place].empty() && (empty() || IsLater()(first(), series_[place].front()))) first_ = place;
    return turn;
  }

  void clear() {
    for (Fifo<Turn>& each : series_) clear_and_trim(each);
    clear_and_trim(heap_);
    first_ = kNowhere;
  }

 private:
  static constexpr std::size_t kSeries = 3, kHeap = kSeries, kNowhere = kSeries + 1;

  struct IsLater {
    bool operator()(const Turn& a, const Turn& b) const {
      return std::tie(b.priority, a.start, a.order) > std::tie(a.priority, b.start, b.order);
    }
  };

  std::size_t first_ = kNowhere;  ///< The index of the series that has the first turn, or kHeap.
  std::array<Fifo<Turn>, kSeries> series_;
  std::vector<Turn> heap_;
};

}  // namespace conclave
