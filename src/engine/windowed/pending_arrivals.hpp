// Broadcasts that reach the agent that runs, in order.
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

  Time at{};                    ///< when it arrives, or has come through the agent's link
  std::uint32_t broadcast = 0;  ///< its slot
  Fate fate{};                  ///< or a DropReason, counted from the first loss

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

/// First in, first out. There are millions of them, so they are written right where they wait.
class PendingArrivalQueue {
 public:
  bool empty() const { return front_ == back_; }
  std::size_t size() const { return back_ - front_; }
  /// Requires !empty(). Those behind it follow in memory.
  const PendingArrival& front() const { return items_[front_]; }
  void push(const PendingArrival& item) {
    *room(1) = item;
    back_++;
  }
  /// Room for so many more, one after the other. Who has written some of them says so with add_up_to().
  PendingArrival* room(std::size_t count) {
    if (items_.size() - back_ < count) items_.resize(std::max(2 * items_.size(), back_ + count));
    return items_.data() + back_;
  }
  void add_up_to(const PendingArrival* end) { back_ = static_cast<std::size_t>(end - items_.data()); }
  /// Takes out so many. Requires that there are as many.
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
  std::vector<PendingArrival> items_;  ///< those that wait stand between the two marks
  std::size_t front_ = 0;
  std::size_t back_ = 0;
};

}  // namespace conclave
