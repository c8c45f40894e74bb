// Common order, the total order of deliveries: any two agents that are handed the same two messages are handed them in
// the same order. Compared pair by pair of agents, on the messages that both have; the first receipt counts.

#include <map>
#include <vector>

#include "checkers/delivery_checker.hpp"

namespace conclave {
namespace {

/// Receivers that are compared each with each; beyond, each with the next.
constexpr std::size_t kAllPairsMax = 64;

class CommonOrder final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  CommonOrder(const Options& options, const RunFacts& facts) : DeliveryChecker(options, facts) {}

  void observe(const Event& event) override {
    const auto* received = event.record->as<MessageReceived>();
    if (!received || !judges(event.agent) || !judges(received->message.author)) return;
    Receiver& receiver = receivers_[event.agent];
    if (receiver.place.emplace(received->message, receiver.order.size()).second)
      receiver.order.push_back({received->message, event.time, event.number});
  }

  Verdict conclude(const RunEnd&) override {
    for (auto one = receivers_.begin(); one != receivers_.end(); ++one) {
      std::size_t compared = 0;
      for (auto other = std::next(one); other != receivers_.end(); ++other) {
        if (receivers_.size() > kAllPairsMax && ++compared > 1) break;
        compare(one->first, one->second, other->first, other->second);
      }
    }
    if (!failed() && common_ == 0)
      return {false, "no message was received by two agents, so nothing could be compared", 0};
    return verdict(fmt::format("{} receivers, {} messages in common, in one order", receivers_.size(), common_),
                   common_);
  }

 private:
  struct Receiver {
    struct Receipt {
      MessageName message;
      Time at;
      std::uint64_t event;  ///< the receiver's, in which it was handed over
      EventPlace in(AgentId receiver) const { return place_of(at, receiver, event); }
    };
    std::vector<Receipt> order;
    std::map<MessageName, std::size_t> place;
  };

  void compare(AgentId a, const Receiver& one, AgentId b, const Receiver& other) {
    const Receiver::Receipt* before = nullptr;
    std::size_t place = 0;
    for (const Receiver::Receipt& receipt : one.order) {
      const MessageName& message = receipt.message;
      const auto there = other.place.find(message);
      if (there == other.place.end()) continue;
      common_++;
      if (before && there->second < place)
        return fail(
            fmt::format("{} was handed {} before {}, {} the other way round", roster().name(a), text(before->message),
                        text(message), roster().name(b)),
            {{a, b, message.author}, {{"message", message.number}}, {receipt.in(a), other.order[there->second].in(b)}});
      before = &receipt;
      place = there->second;
    }
  }

  std::map<AgentId, Receiver> receivers_;
  std::uint64_t common_ = 0;
};

const bool registered =
    CheckerCatalog::add<CommonOrder>({.name = "common_order",
                                      .family = "delivery",
                                      .summary = "any two agents deliver their common messages in the same order",
                                      .traits = {.checker = {.property = PropertyKind::safety}}});

}  // namespace
}  // namespace conclave
