// Order among the messages of one author to one receiver: what `fifo_order` and `key_order` share. They differ in which
// messages are to be in order. Only the first receipt of a message counts: repetitions are the business of
// no_duplication.
#pragma once

#include <map>
#include <tuple>

#include "checkers/delivery_checker.hpp"
#include "checkers/delivery_scope.hpp"
#include "observe/delivery/copy_book.hpp"

namespace conclave {

class OrderChecker : public DeliveryChecker {
 public:
  void observe(const Event& event) final {
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      const bool exempt = !scope_.covers(event.agent, submitted->conversation);
      if (judges(event.agent)) book_.submit(event.agent, *submitted, {lane_of(*submitted), exempt});
    } else if (const auto* received = event.record->as<MessageReceived>(); received && judges(event.agent)) {
      on_received(event, received->message);
    } else if (incarnations_.observe(event)) {
      std::erase_if(last_, [&](const auto& entry) { return std::get<0>(entry.first) == event.agent; });
    }
  }
  Verdict conclude(const RunEnd&) final {
    return verdict(fmt::format("{} copies of messages received, none after a later one of its {}", received_, what_),
                   received_);
  }

 protected:
  /// `orders` are those of the layer `conversations` that guarantee this order.
  OrderChecker(std::string_view what, const DeliveryCheckerOptions& options, const RunFacts& facts,
               std::initializer_list<std::string_view> orders = {})
      : DeliveryChecker(options, facts),
        what_(what),
        scope_(facts, orders),
        incarnations_(facts.roster, options.faulty) {}
  virtual std::uint32_t lane_of(const MessageSubmitted& message) const = 0;

 private:
  struct Copy {
    std::uint32_t lane = 0;
    bool received = false;  ///< or exempt from this order
  };
  struct Last {
    std::uint64_t number = 0;
    EventPlace in;
  };

  void on_received(const Event& event, const MessageName& message) {
    Copy* copy = book_.find(message, event.agent);
    if (!copy || copy->received) return;
    copy->received = true;
    received_++;
    Last& last = last_[{event.agent, message.author, copy->lane, message.life}];
    if (message.number > last.number) return void(last = {message.number, event});
    Subject both = about(event, message);
    both.events.insert(both.events.begin(), last.in);
    fail(fmt::format("{} was handed {} at {:.6f} s, after message {} of the same {}", roster().name(event.agent),
                     text(message), seconds(event.time), last.number, what_),
         std::move(both));
  }

  const std::string_view what_;
  const ConversationScope scope_;
  Incarnations incarnations_;
  CopyBook<Copy> book_;
  /// Number of the last message, by receiver, author, lane and life.
  std::map<std::tuple<AgentId, AgentId, std::uint32_t, std::uint64_t>, Last> last_;
  std::uint64_t received_ = 0;
};

}  // namespace conclave
