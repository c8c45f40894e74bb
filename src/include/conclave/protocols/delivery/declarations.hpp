// A sender's declarations that messages will never arrive, so that receivers stop waiting for them. A declaration is
// normally sent immediately, because later messages wait behind the gap. It is postponed if the reliable layer had no
// room, or gave up the declaration too. Postponed ranges merge, so a receiver that is down for long needs only one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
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
  std::uint64_t below = 0;  ///< The first number after the dead letters.
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("lane", self.lane);
    field("first", self.first);
    field("below", self.below);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

/// From a reliable layer to the ordering layer of the same agent: a receiver has all earlier messages, but no room for
/// this declaration. The reliable layer keeps retransmitting it. Turns::hear() ends its way through the stack.
///
/// `fifo` and `per_key` then tell a receiver without state where that lane continues, which they otherwise do with the
/// lane's next message. `causal` repeats the announcement of its own restart, which is a declaration too.
struct DeclarationRefused : RecordOf<DeclarationRefused> {
  static constexpr std::string_view kName = "declaration_refused";
  AgentId to = kNobody;
  RecordPtr body;  ///< The declaration, in the envelopes of any layers between the two.
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("body", self.body);
  }
};

/// The refusal that a message from the reliable layer reports, or null if it reports none.
inline const DeclarationRefused* refusal_in(const Record& message) {
  return message.as<DeclarationRefused>();
}

class Declarations {
 public:
  /// A receiver, and the conversation or key whose messages are numbered together.
  using Lane = std::pair<AgentId, std::uint32_t>;

  /// Postponed declarations are sent after the time `again`.
  explicit Declarations(Duration again, AfterDeadLetter policy = AfterDeadLetter::skip)
      : again_(again), policy_(policy) {}

  /// Sets the sender's epoch for all further declarations.
  void begin(std::uint64_t epoch) { epoch_ = epoch; }
  /// Sets the timer again after a host's outage, if declarations are pending.
  void restart(TimerKey timer, Outbox& out) const {
    if (!unsaid_.empty() || !undiscarded_.empty()) out.set_timer(timer, again_);
  }

  /// Declares that the numbers in [first, below) will never arrive.
  void say(const Lane& to, std::uint64_t first, std::uint64_t below, Outbox& out) const {
    declare<SequencedSkip>(to, first, below, out);
  }
  /// Under `give_up`, tells the receiver to drop these dead letters. Nobody waits for that, so it is sent in batches.
  void discard(const Lane& to, std::uint64_t first, std::uint64_t below, TimerKey timer, Outbox& out) {
    if (policy_ != AfterDeadLetter::give_up) return;
    if (unsaid_.empty() && undiscarded_.empty()) out.set_timer_after_send(timer, again_);
    undiscarded_[to].add(first, below);
  }
  /// Declares all numbers up to `last`, except those in `awaited`, to a receiver that has restarted without state.
  void say_all_but(const std::vector<std::uint64_t>& awaited, const Lane& to, std::uint64_t last, Outbox& out) const {
    each_gap(awaited, 1, last, [&](std::uint64_t first, std::uint64_t below) { say(to, first, below, out); });
  }
  /// True if a postponed declaration of this lane has yet to be sent.
  bool is_pending(const Lane& to) const { return unsaid_.contains(to) || undiscarded_.contains(to); }
  /// Frees what is left of a lane that has no pending declaration.
  void forget(const Lane& to) { postponed_.erase(to); }
  /// Sends the postponed declarations. Call it when the timer fires.
  void say_again(Outbox& out) {
    for (const auto& [to, ranges] : std::exchange(unsaid_, {}))
      ranges.each([&, &lane = to](std::uint64_t first, std::uint64_t below) { say(lane, first, below, out); });
    for (const auto& [to, ranges] : std::exchange(undiscarded_, {}))
      ranges.each([&, &lane = to](std::uint64_t first, std::uint64_t below) {
        declare<SequencedDiscard>(lane, first, below, out);
      });
  }

  /// Handles the reliable layer's notice about the message `number`. A message without attempts found no room in that
  /// layer. Its declaration would find none either, so it is postponed.
  void on_end(const DeliveryNotice& notice, std::uint32_t lane, std::uint64_t number, TimerKey timer, Outbox& out) {
    if (notice.state == "delivered") return;
    const Lane to{notice.to, lane};
    if (policy_ != AfterDeadLetter::skip) return discard(to, number, number + 1, timer, out);
    if (notice.attempts > 0) {
      say(to, number, number + 1, out);
    } else {
      say_later(to, number, number + 1, timer, out);
    }
  }
  /// Handles a notice about a declaration, and schedules it again if it was given up. Returns false for other notices.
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
  /// The range grows by the numbers behind it that were postponed before. Otherwise declarations that are given up at
  /// different times would never merge, and more and more of them would circulate.
  void say_later(const Lane& to, std::uint64_t first, std::uint64_t below, TimerKey timer, Outbox& out) {
    if (unsaid_.empty()) out.set_timer_after_send(timer, again_);
    GoneNumbers& postponed = postponed_[to];
    postponed.add(first, below);
    unsaid_[to].add(first, postponed.past(first));
  }

  const Duration again_;
  const AfterDeadLetter policy_;
  std::uint64_t epoch_ = 0;
  std::map<Lane, GoneNumbers> unsaid_;
  std::map<Lane, GoneNumbers> postponed_;  ///< Unlike `unsaid_`, it outlasts the sending of its ranges.
  std::map<Lane, GoneNumbers> undiscarded_;
};

}  // namespace conclave
