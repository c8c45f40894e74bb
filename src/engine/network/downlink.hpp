// A receiver's access link, and when it was busy: a message waits for what is before it, and never for time in which
// the link was free to carry it.
//
// A message can use the link from when its first bit can be there. Up to its last bit it takes the latest time that is
// free; what it lacks then follows all that the link has taken on. So a large message loses what small ones take while
// it comes in, and no more. Messages of one size come out as from a queue: each when the link has had time for it since
// it was last free.
#pragma once

#include <algorithm>
#include <vector>

#include "core/time.hpp"

namespace conclave {

class Downlink {
 public:
  /// When a message can use the link.
  struct Presence {
    Time first_bit;
    Time last_bit;
  };

 private:
  /// Busy without a break.
  struct Stretch {
    Time from;
    Time until;
  };

 public:
  /// When all that has come so far is through.
  Time free_at() const { return latest_.until; }
  /// True if the link is free for the `takes` up to a message's last bit: then nothing is in its way.
  bool idle_for(Duration takes, Time last_bit) const { return last_bit - takes >= latest_.until; }
  /// Requires idle_for(takes, last_bit): the message is through with its last bit. `reach` is as in pass().
  [[gnu::always_inline]] void pass_idle(Duration takes, Time last_bit, Duration reach) {
    keep(latest_, last_bit - reach);
    latest_ = {last_bit - takes, last_bit};
  }
  /// When a message is through that needs the link for `takes`. Requires that last bits ascend, and that no first bit
  /// to come is more than `reach` before the last bit at hand.
  Time pass(Duration takes, const Presence& message, Duration reach) {
    const Time next = latest_.until + takes;
    if (message.first_bit < latest_.from || message.first_bit > latest_.until || message.last_bit > next)
      return fit_in(takes, message, reach);
    return latest_.until = std::min(next, kFarFuture);
  }

  /// Messages one after the other that all need the link for no longer than their last bits take to come: mostly each
  /// comes out right behind the one before, and all that is to be known of that stays in registers.
  class Turn {
   public:
    explicit Turn(Downlink& link) : link_(link), latest_(link.latest_) {}
    ~Turn() { link_.latest_ = latest_; }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    /// The same as pass() for a message whose first bit comes `takes` before the last.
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
    /// Where a stretch follows each of many messages, old ones are forgotten so many at a time.
    static constexpr std::size_t kRoomOfTurns = 16;
    Downlink& link_;
    Stretch latest_;
  };

  /// The link is busy for so long from `start`, or from when it is free. No first bit to come is before `before`.
  void occupy(Time start, Duration takes, Time before) {
    if (start > latest_.until) {
      keep(latest_, before);
      latest_ = {start, start};
    }
    latest_.until = std::min(latest_.until + takes, kFarFuture);
  }

  /// Takes all that is free between two times, and says how much was not. Requires that no message has come in later.
  Duration fill(Time from, Time until);

  /// The link is free from now on, and no time before counts.
  void restart(Time now) {
    earlier_.clear();
    latest_ = {Time::min(), now};
  }

 private:
  /// Remembers a stretch behind which time is free, if any message to come can have been there before this time.
  [[gnu::always_inline]] void keep(Stretch stretch, Time before, std::size_t room_least = 1) {
    if (stretch.until < before) return earlier_.clear();
    if (earlier_.size() == earlier_.capacity()) make_room(before, room_least);
    earlier_.push_back(stretch);
  }
  /// What latest_ becomes.
  Stretch pass_apart(Stretch latest, Duration takes, Time last_bit, Duration reach);
  void make_room(Time before, std::size_t least);
  Time fit_in(Duration takes, const Presence& message, Duration reach);

  Stretch latest_;
  std::vector<Stretch> earlier_;  ///< ascending, with free time between them
};

}  // namespace conclave
