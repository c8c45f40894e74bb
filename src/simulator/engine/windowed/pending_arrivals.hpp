// The broadcasts that reach the currently running agent, in order of arrival.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/event.hpp"
#include "core/time.hpp"

namespace conclave {

struct PendingArrival {
  enum class Fate : std::uint32_t { arrives, comes_through, first_loss };

  Time at{};  ///< when the copy reaches the agent's link or, if through(), when it has passed that link
  std::uint32_t broadcast = 0;  ///< the slot of the broadcast
  Fate fate{};                  ///< a lost copy has `first_loss` plus its DropReason

  static Fate fate_of(std::optional<DropReason> lost) {
    return lost ? Fate(static_cast<std::uint32_t>(Fate::first_loss) + static_cast<std::uint32_t>(*lost))
                : Fate::arrives;
  }
  bool through() const { return fate == Fate::comes_through; }
  std::optional<DropReason> lost() const {
    if (fate < Fate::first_loss) return std::nullopt;
    return static_cast<DropReason>(static_cast<std::uint32_t>(fate) - static_cast<std::uint32_t>(Fate::first_loss));
  }
};

/// A FIFO queue. A run has millions of arrivals, so callers can write them in place with room() and add_up_to().
class PendingArrivalQueue {
 public:
  bool empty() const { return front_ == back_; }
  std::size_t size() const { return back_ - front_; }
  /// Requires !empty(). The other items follow the front contiguously in memory.
  const PendingArrival& front() const { return items_[front_]; }
  void push(const PendingArrival& item) {
    *room(1) = item;
    back_++;
  }
  /// Returns contiguous space for `count` more items. Call add_up_to() with the end of those that were written.
  PendingArrival* room(std::size_t count) {
    if (items_.size() - back_ < count) items_.resize(std::max(2 * items_.size(), back_ + count));
    return items_.data() + back_;
  }
  void add_up_to(const PendingArrival* end) { back_ = static_cast<std::size_t>(end - items_.data()); }
  /// Removes the first `count` items. Requires count <= size().
  void drop(std::size_t count) {
    front_ += count;
    if (front_ == back_) front_ = back_ = 0;
  }
  PendingArrival pop() {
    const PendingArrival item = front();
    drop(1);
    return item;
  }

 private:
  std::vector<PendingArrival> items_;  ///< the queue is the range [front_, back_)
  std::size_t front_ = 0;
  std::size_t back_ = 0;
};

}  // namespace conclave
