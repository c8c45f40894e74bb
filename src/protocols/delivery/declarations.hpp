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
#include "words/delivery/policies.hpp"

namespace conclave {

/// These numbers were given up under `after_dead_letter: give_up`. The receiver drops those that it holds, but does not
/// skip the gap.
struct SequencedDiscard : RecordOf<SequencedDiscard> {
  static constexpr std::string_view kName = "sequenced_discard";
  std::uint64_t epoch = 0;
  std::uint32_t lane = 0;
  std::uint64_t first = 0;
  std::uint64_t below = 0;  ///< one more than the last
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("lane", self.lane);
    field("first", self.first);
    field("below", self.below);
  }
};

class Declarations {
 public:
  /// The receiver, and the stream of numbers to it.
  using Lane = std::pair<AgentId, std::uint32_t>;

  /// What could not be said is said again after `again`.
  explicit Declarations(Duration again, AfterDeadLetter policy = AfterDeadLetter::skip)
      : again_(again), policy_(policy) {}

  /// The sender numbers in this epoch from now on.
  void begin(std::uint64_t epoch) { epoch_ = epoch; }
  /// Its host was off, and the timer is gone.
  void restart(TimerKey timer, Outbox& out) const {
    if (!unsaid_.empty() || !undiscarded_.empty()) out.set_timer(timer, again_);
  }

  /// Says that first, first + 1… up to one less than `below` will never come.
  void say(const Lane& to, std::uint64_t first, std::uint64_t below, Outbox& out) const {
    declare<SequencedSkip>(to, first, below, out);
  }
  /// Under `give_up`, tells the receiver to drop these dead letters. Nobody waits for that, so it is sent in batches.
  void discard(const Lane& to, std::uint64_t first, std::uint64_t below, TimerKey timer, Outbox& out) {
    if (policy_ != AfterDeadLetter::give_up) return;
    if (unsaid_.empty() && undiscarded_.empty()) out.set_timer_after_send(timer, again_);
    undiscarded_[to].add(first, below);
  }
  /// Says so to a receiver that has lost its memory, of all up to `last` but what is still to come.
  void say_all_but(const std::vector<std::uint64_t>& awaited, const Lane& to, std::uint64_t last, Outbox& out) const {
    each_gap(awaited, 1, last, [&](std::uint64_t first, std::uint64_t below) { say(to, first, below, out); });
  }
  /// The timer has fired.
  void say_again(Outbox& out) {
    for (const auto& [to, ranges] : std::exchange(unsaid_, {}))
      ranges.each([&, &lane = to](std::uint64_t first, std::uint64_t below) { say(lane, first, below, out); });
    for (const auto& [to, ranges] : std::exchange(undiscarded_, {}))
      ranges.each([&, &lane = to](std::uint64_t first, std::uint64_t below) {
        declare<SequencedDiscard>(lane, first, below, out);
      });
  }

  /// A layer outside has ended the message under this number. What was never tried found no room: its declaration would
  /// find none either.
  void on_end(const DeliveryNotice& notice, std::uint32_t lane, std::uint64_t number, TimerKey timer, Outbox& out) {
    if (notice.state == "delivered") return;
    const Lane to{notice.to, lane};
    if (policy_ != AfterDeadLetter::skip) return discard(to, number, number + 1, timer, out);
    notice.attempts > 0 ? say(to, number, number + 1, out) : say_later(to, number, number + 1, timer, out);
  }
  /// The same for a declaration; false if the notice is about something else.
  bool hear(const DeliveryNotice& notice, TimerKey timer, Outbox& out) {
    if (const auto* dead = notice.body->as<SequencedDiscard>()) {
      if (notice.state != "delivered") discard({notice.to, dead->lane}, dead->first, dead->below, timer, out);
      return true;
    }
    const auto* gone = notice.body->as<SequencedSkip>();
    if (gone && notice.state != "delivered") say_later({notice.to, gone->lane}, gone->first, gone->below, timer, out);
    return gone;
  }

 private:
  template <class Declaration>
  void declare(const Lane& to, std::uint64_t first, std::uint64_t below, Outbox& out) const {
    Declaration declaration;
    declaration.epoch = epoch_;
    declaration.lane = to.second;
    declaration.first = first;
    declaration.below = below;
    out.send(to.first, share(std::move(declaration)));
  }
  void say_later(const Lane& to, std::uint64_t first, std::uint64_t below, TimerKey timer, Outbox& out) {
    if (unsaid_.empty()) out.set_timer_after_send(timer, again_);
    unsaid_[to].add(first, below);
  }

  const Duration again_;
  const AfterDeadLetter policy_;
  std::uint64_t epoch_ = 0;
  std::map<Lane, GoneNumbers> unsaid_;
  std::map<Lane, GoneNumbers> undiscarded_;
};

}  // namespace conclave
