// A receiver's access link, with the intervals in which it was busy. The link is work-conserving: a message waits for
// earlier messages, but may use any time in which the link was idle while the message was arriving.
//
// A message first uses the idle time between the arrival of its first and its last bit, latest first. The remainder
// queues behind all messages that the link has accepted. So a large message is delayed by exactly the time that small
// ones take while it arrives. For messages of one size, the link behaves as a FIFO queue.
//
// Messages are accepted in the order in which their last bits would arrive on an idle link. So a receiver is simulated
// in one pass, and an uncontended message takes latency + size / bandwidth although it crosses two access links. The
// price is that a message delays no other while it is still arriving. One that arrives more slowly than the link's
// capacity counts as a burst at its end, and can delay a message that arrives just then by up to that burst.
#pragma once

#include <algorithm>
#include <vector>

#include "core/time.hpp"

namespace conclave {

class Downlink {
 public:
  /// When the first and the last bit of a message reach the link.
  struct Presence {
    Time first_bit;
    Time last_bit;
  };

 private:
  /// An interval in which the link is continuously busy.
  struct Stretch {
    Time from;
    Time until;
  };

 public:
  /// When all messages accepted so far have passed the link.
  Time free_at() const { return latest_.until; }

  /// Announces a message that takes this long from its first bit to its last.
  void expect(Duration arriving) { longest_expected_ = std::max(longest_expected_, arriving); }
  Duration longest_expected() const { return longest_expected_; }

  /// True if the link is idle for the time `takes` before `last_bit`, so that the message need not wait.
  bool idle_for(Duration takes, Time last_bit) const { return last_bit - takes >= latest_.until; }
  /// A faster pass() for a message that completes at `last_bit`. Requires idle_for(takes, last_bit).
  [[gnu::always_inline]] void pass_idle(Duration takes, Time last_bit, Duration reach) {
    keep(latest_, last_bit - reach);
    latest_ = {last_bit - takes, last_bit};
  }
  /// Accepts a message that occupies the link for `takes`, and returns when it has passed. Requires calls in order of
  /// `last_bit`, and that no later message's first bit arrives more than `reach` before this message's last bit.
  Time pass(Duration takes, const Presence& message, Duration reach) {
    const Time next = latest_.until + takes;
    if (message.first_bit < latest_.from || message.first_bit > latest_.until || message.last_bit > next)
      return fit_in(takes, message, reach);
    return latest_.until = std::min(next, kFarFuture);
  }

  /// Passes a series of messages while keeping the latest busy interval in registers. Most of them only extend that
  /// interval. The destructor writes it back, so do not use the link directly in the meantime.
  class Turn {
   public:
    explicit Turn(Downlink& link) : link_(link), latest_(link.latest_) {}
    ~Turn() { link_.latest_ = latest_; }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    /// Like Downlink::pass(), for a message whose first bit arrives `takes` before its last.
    [[gnu::always_inline]] Time pass(Duration takes, Time last_bit, Duration reach) {
      const Time first_bit = last_bit - takes;
      if (first_bit >= latest_.until) {
        link_.keep(latest_, last_bit - reach, kRoomOfTurns);
        latest_ = {first_bit, last_bit};
      } else if (first_bit >= latest_.from) {
        latest_.until = std::min(latest_.until + takes, kFarFuture);
      } else {
        latest_ = link_.pass_apart(latest_, takes, last_bit, reach);
      }
      return latest_.until;
    }

   private:
    /// The minimum capacity of `earlier_`, so that old intervals are removed in batches.
    static constexpr std::size_t kRoomOfTurns = 16;
    Downlink& link_;
    Stretch latest_;
  };

  /// Occupies the link for `takes`, from `start` or from when it is free. Requires that no later message's first bit
  /// arrives before `before`.
  void occupy(Time start, Duration takes, Time before) {
    if (start > latest_.until) {
      keep(latest_, before);
      latest_ = {start, start};
    }
    latest_.until = std::min(latest_.until + takes, kFarFuture);
  }

  /// Occupies up to `wanted` of the idle time between `from` and `until`, latest first, and returns how much it found.
  /// Requires that no later message's first bit arrives before `before`.
  Duration take_idle_time(Duration wanted, Time from, Time until, Time before);

  /// Empties the link. It is idle from `now` on, and no message can use earlier time.
  void restart(Time now) {
    earlier_.clear();
    latest_ = {Time::min(), now};
  }

 private:
  /// Appends a busy interval to `earlier_`. If it ends before `before`, no future message can overlap it, so the whole
  /// history is dropped instead.
  [[gnu::always_inline]] void keep(Stretch stretch, Time before, std::size_t room_least = 1) {
    if (stretch.until < before) return earlier_.clear();
    if (earlier_.size() == earlier_.capacity()) make_room(before, room_least);
    earlier_.push_back(stretch);
  }
  /// The slow path of Turn::pass(). Returns the new value of `latest_`.
  Stretch pass_apart(Stretch latest, Duration takes, Time last_bit, Duration reach);
  void make_room(Time before, std::size_t least);
  Time fit_in(Duration takes, const Presence& message, Duration reach);

  Stretch latest_;
  std::vector<Stretch> earlier_;  ///< the busy intervals before `latest_`, in order of time
  Duration longest_expected_{};
};

}  // namespace conclave
