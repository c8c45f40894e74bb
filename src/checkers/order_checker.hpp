// Order among the messages of one author to one receiver: what `fifo_order` and `key_order` share. They differ in which
// messages are to be in order. Only the first receipt of a message counts: repetitions are the business of
// no_duplication. A message may pass a dead letter only if the author's layer skips dead letters.
#pragma once

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/delivery/dead_letter_gaps.hpp"
#include "checkers/delivery_checker.hpp"
#include "checkers/delivery_scope.hpp"
#include "core/hash.hpp"
#include "observe/delivery/copy_book.hpp"

namespace conclave {

class OrderChecker : public DeliveryChecker {
 public:
  void observe(const Event& event) final {
    gaps_.observe(event);
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      const bool exempt = !scope_.covers(event.agent, submitted->conversation);
      if (judges(event.agent)) book_.submit(event.agent, *submitted, {lane_of(*submitted), exempt});
    } else if (const auto* received = event.record->as<MessageReceived>(); received && judges(event.agent)) {
      on_received(event, received->message);
    } else if (const auto* settled = event.record->as<MessageSettled>(); settled && settled->state != "delivered") {
      const MessageName message{event.agent, settled->life, settled->number};
      const Copy* copy = book_.find(message, settled->to);
      if (!copy || copy->received || !judges(settled->to)) return;
      gaps_.add(message, settled->to, copy->lane);
      rule_.note_dead_letter(event.agent);
    } else if (incarnations_.observe(event)) {
      last_[index(event.agent)] = {};
    }
  }
  Verdict conclude(const RunEnd&) final {
    const std::string detail = fmt::format("{} copies of messages received, none after a later one of its {}{}",
                                           received_, what_, rule_.clauses());
    return with_comparisons(verdict(detail, received_ + rule_.judged()), {.held = compared_ + rule_.judged()});
  }

 protected:
  /// `orders` are those of the layer `conversations` that guarantee this order. The layer that keeps `order` decides
  /// whether messages may pass a dead letter.
  OrderChecker(std::string_view what, const DeliveryCheckerOptions& options, const RunFacts& facts,
               std::initializer_list<std::string_view> orders = {}, DeliveryOrder order = DeliveryOrder::none)
      : DeliveryChecker(options, facts),
        what_(what),
        scope_(facts, orders),
        rule_(facts, order),
        gaps_(facts),
        incarnations_(facts.roster, options.faulty),
        last_(facts.roster.size()) {}
  virtual std::uint32_t lane_of(const MessageSubmitted& message) const = 0;

 private:
  struct Copy {
    std::uint32_t lane = 0;
    std::uint32_t received = 0;  ///< or exempt from this order
  };
  struct Last {
    std::uint64_t life = 0, number = 0;
    Time at{};
    std::uint64_t event = 0;  ///< the receiver's
  };
  /// The last messages of one receiver: a hash table with open addressing.
  class LastMessages {
   public:
    Last& of(const MessageName& message, std::uint32_t lane) {
      if (4 * (used_ + 1) > 3 * slots_.size()) grow();
      Slot& slot = slot_of({message.author, lane, message.life});
      used_ += slot.key.author == kNobody;
      slot.key = {message.author, lane, message.life};
      return slot.last;
    }

   private:
    struct Key {
      AgentId author = kNobody;
      std::uint32_t lane = 0;
      std::uint64_t life = 0;
      bool operator==(const Key&) const = default;
    };
    struct Slot {
      Key key;
      Last last;
    };

    Slot& slot_of(const Key& key) {
      for (std::uint64_t at = chain({}, index(key.author), key.lane, key.life, 0).low;; at++)
        if (Slot& slot = slots_[at & (slots_.size() - 1)]; slot.key == key || slot.key.author == kNobody) return slot;
    }
    void grow() {
      for (const Slot& slot : std::exchange(slots_, std::vector<Slot>(std::max<std::size_t>(2 * slots_.size(), 2))))
        if (slot.key.author != kNobody) slot_of(slot.key) = slot;
    }

    std::vector<Slot> slots_;  ///< a power of two, or none
    std::size_t used_ = 0;
  };

  void on_received(const Event& event, const MessageName& message) {
    Copy* copy = book_.find(message, event.agent);
    if (!copy || copy->received) return;
    const std::uint32_t lane = std::exchange(*copy, {.received = 1}).lane;
    received_++;
    if (const auto gap = gaps_.pass(message, event.agent, lane))
      if (const auto why = rule_.violation(message.author))
        fail(fmt::format("{} was handed {} at {:.6f} s without {} of the same {}, {}", roster().name(event.agent),
                         text(message), seconds(event.time), text(*gap), what_, *why),
             about(event, message));
    Last& last = last_[index(event.agent)].of({message.author, gaps_.first_life(message), 0}, lane);
    compared_ += last.number > 0;
    if (std::tie(message.life, message.number) > std::tie(last.life, last.number))
      return void(last = {message.life, message.number, event.time, event.number});
    Subject both = about(event, message);
    both.events.insert(both.events.begin(), place_of(last.at, event.agent, last.event));
    fail(fmt::format("{} was handed {} at {:.6f} s, after message {} of the same {}{}", roster().name(event.agent),
                     text(message), seconds(event.time), last.number, what_,
                     last.life == message.life ? "" : ", which was sent after a restart"),
         std::move(both));
  }

  const std::string_view what_;
  const ConversationScope scope_;
  GapRule rule_;
  LaneGaps gaps_;
  Incarnations incarnations_;
  CopyBook<Copy> book_;
  std::vector<LastMessages> last_;  ///< by receiver
  std::uint64_t received_ = 0;
  std::uint64_t compared_ = 0;  ///< receipts that followed another one of their lane
};

}  // namespace conclave
