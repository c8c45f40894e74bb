// Common order, the total order of deliveries: any two agents that are handed the same two messages are handed them in
// the same order. Compared pair by pair of agents, on the messages that both have; the first receipt counts.
// A layer of total order spans one group, so the messages between its group and others are not compared.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/delivery_checker.hpp"
#include "core/containers/packed_table.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"

namespace conclave {
namespace {

/// Receivers that are compared each with each; beyond, each with the next, and with the next that has each message.
constexpr std::size_t kAllPairsMax = 64;

class CommonOrder final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  CommonOrder(const Options& options, const RunFacts& facts) : DeliveryChecker(options, facts) {
    for (const Group& group : facts.roster.groups())
      if (layer_with(facts.estimate, group, StackRole::total_order)) ordered_groups_.push_back(group.agents);
  }

  bool reads_record(const RecordType& kind) const override { return is_kind_among<MessageReceived>(kind); }

  void observe(const Event& event) override {
    const auto* received = event.record->as<MessageReceived>();
    if (!received || received->is_best_effort || !judges(event.agent) || !judges(received->message.author)) return;
    if (bypasses_order(received->message.author, event.agent)) return;
    Receiver& receiver = receivers_[event.agent];
    const MessageName& message = received->message;
    if (receiver.places[{message.author, message.life}].insert(message.number, receiver.order.size()).second)
      receiver.order.push_back({index(message.author), message.life, message.number, event.time, event.number});
  }

  Verdict conclude(const RunEnd&) override {
    for (auto one = receivers_.begin(); one != receivers_.end(); ++one) {
      std::size_t compared = 0;
      for (auto other = std::next(one); other != receivers_.end(); ++other) {
        if (receivers_.size() > kAllPairsMax && ++compared > 1) break;
        compare(one->first, one->second, other->first, other->second);
      }
    }
    if (receivers_.size() > kAllPairsMax && !failed()) compare_across_gaps();
    if (!failed() && common_ == 0)
      return {false, "no message was received by two agents, so nothing could be compared", 0};
    const std::string detail = fmt::format("{}, {} in common, in one order", counted(receivers_.size(), "receiver"),
                                           counted(common_, "message"));
    return with_comparisons(verdict(detail, common_), {.held = pairs_});
  }

 private:
  struct Receiver {
    struct Receipt {
      std::uint64_t author, life, number;
      Time at;
      std::uint64_t event;  ///< the receiver's, in which it was handed over
      MessageName message() const { return {agent(static_cast<std::uint32_t>(author)), life, number}; }
      EventPlace in(AgentId receiver) const { return place_of(at, receiver, event); }
    };
    PackedTable<Receipt> order;
    std::map<std::pair<AgentId, std::uint64_t>, PackedTable<std::uint64_t>> places;  ///< by author, life and number

    std::optional<std::uint64_t> place(const MessageName& message) const {
      const auto author = places.find({message.author, message.life});
      return author == places.end() ? std::nullopt : author->second.get(message.number);
    }
  };

  bool bypasses_order(AgentId author, AgentId receiver) const {
    return std::ranges::any_of(ordered_groups_,
                               [&](AgentRange group) { return group.contains(author) != group.contains(receiver); });
  }

  /// A receiver that lacks a message must not separate those that have it. `common_` leaves these out.
  void compare_across_gaps() {
    const std::uint64_t counted = common_;
    std::map<MessageName, AgentId> last_receiver;
    AgentId previous = kNobody;
    for (const auto& entry : receivers_) {
      std::set<AgentId> earlier;
      entry.second.order.each([&](std::uint64_t, const Receiver::Receipt& receipt) {
        const auto [last, added] = last_receiver.try_emplace(receipt.message(), entry.first);
        if (!added) earlier.insert(std::exchange(last->second, entry.first));
      });
      earlier.erase(std::exchange(previous, entry.first));
      for (const AgentId other : earlier) compare(other, receivers_.at(other), entry.first, entry.second);
    }
    if (counted > 0) common_ = counted;
  }

  void compare(AgentId a, const Receiver& one, AgentId b, const Receiver& other) {
    MessageName before;
    std::uint64_t place = 0;
    bool differ = false, is_first = true;
    one.order.each([&](std::uint64_t, const Receiver::Receipt& receipt) {
      const MessageName message = receipt.message();
      const std::optional<std::uint64_t> there = differ ? std::nullopt : other.place(message);
      if (!there) return;
      common_++;
      pairs_ += !std::exchange(is_first, false);
      differ = *there < place;
      if (differ)
        fail(fmt::format("{} was handed {} before {}, {} the other way round", roster().name(a), text(before),
                         text(message), roster().name(b)),
             {{a, b, message.author}, {{"message", message.number}}, {receipt.in(a), other.order.get(*there)->in(b)}});
      before = message;
      place = *there;
    });
  }

  std::vector<AgentRange> ordered_groups_;  ///< the groups that have a layer of total order
  std::map<AgentId, Receiver> receivers_;
  std::uint64_t common_ = 0;
  std::uint64_t pairs_ = 0;  ///< of successive common messages
};

const bool registered = CheckerCatalog::add<CommonOrder>(
    {.name = "common_order",
     .family = "delivery",
     .summary = "any two agents deliver their common messages in the same order",
     .about = "A case is a pair of successive messages that two receivers have in common.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
