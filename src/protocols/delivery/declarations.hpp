// What a sender says of messages that will never come, so that nobody waits for them. At once, as others wait behind
// them; or a while later, when there was no room for that, or when the declaration was given up as well. Neighbours
// have become one by then: to a receiver that is off for long there is one declaration, however much is given up.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

class Declarations {
 public:
  /// The receiver, and the stream of numbers to it.
  using Lane = std::pair<AgentId, std::uint32_t>;

  /// What could not be said is said again after `again`.
  explicit Declarations(Duration again) : again_(again) {}

  /// The sender numbers in this epoch from now on.
  void begin(std::uint64_t epoch) { epoch_ = epoch; }
  /// Its host was off, and the timer is gone.
  void restart(TimerKey timer, Outbox& out) const {
    if (!unsaid_.empty()) out.set_timer(timer, again_);
  }

  /// Says that first, first + 1… up to one less than `below` will never come.
  void say(const Lane& to, std::uint64_t first, std::uint64_t below, Outbox& out) const {
    SequencedSkip gone;
    gone.epoch = epoch_;
    gone.lane = to.second;
    gone.first = first;
    gone.below = below;
    out.send(to.first, share(std::move(gone)));
  }
  /// Says so to a receiver that has lost its memory, of all up to `last` but what is still to come.
  void say_all_but(const std::vector<std::uint64_t>& awaited, const Lane& to, std::uint64_t last, Outbox& out) const {
    each_gap(awaited, 1, last, [&](std::uint64_t first, std::uint64_t below) { say(to, first, below, out); });
  }
  /// The timer has fired.
  void say_again(Outbox& out) {
    for (const auto& [to, ranges] : std::exchange(unsaid_, {}))
      ranges.each([&, &lane = to](std::uint64_t first, std::uint64_t below) { say(lane, first, below, out); });
  }

  /// A layer outside has ended the message under this number. What was never tried found no room: its declaration would
  /// find none either.
  void on_end(const DeliveryNotice& notice, std::uint32_t lane, std::uint64_t number, TimerKey timer, Outbox& out) {
    if (notice.state == "delivered") return;
    const Lane to{notice.to, lane};
    notice.attempts > 0 ? say(to, number, number + 1, out) : say_later(to, number, number + 1, timer, out);
  }
  /// The same for a declaration; false if the notice is about something else.
  bool hear(const DeliveryNotice& notice, TimerKey timer, Outbox& out) {
    const auto* gone = notice.body->as<SequencedSkip>();
    if (gone && notice.state != "delivered") say_later({notice.to, gone->lane}, gone->first, gone->below, timer, out);
    return gone;
  }

 private:
  void say_later(const Lane& to, std::uint64_t first, std::uint64_t below, TimerKey timer, Outbox& out) {
    if (unsaid_.empty()) out.set_timer_after_send(timer, again_);
    unsaid_[to].add(first, below);
  }

  const Duration again_;
  std::uint64_t epoch_ = 0;
  std::map<Lane, GoneNumbers> unsaid_;
};

}  // namespace conclave
