// Applies the rules of `messages` to the messages of one sender, and remembers the messages that `id` has named.
//
// The messages of `traffic` keep their own conversation, key and dependencies, unless the rule replaces them. A sender
// forgets its `id`s when it loses its state, also inside a durable layer.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/messages/kind_passed_over.hpp"
#include "core/messages/message_selected.hpp"
#include "core/messages/message_selector.hpp"
#include "core/messages/rule_stack.hpp"
#include "words/delivery/named_messages.hpp"

namespace conclave {

/// A rule without the keys that no layer of one stack reads. The checkers thus expect no order that the stack lacks.
struct StackRule {
  StackRule(const MessageRule& rule, const RuleStack& stack);

  /// Returns the key whose field the message's kind lacks, if that keeps the rule from selecting the message.
  std::optional<std::string_view> foreign_key(const Record& message) const;

  MessageSelector selector;
  bool is_for_layers;  ///< It is false for a rule that only gives a priority.
  MessageOrder order;
  MessageOrder without_conversation;  ///< the order of a message whose conversation has no value
  std::optional<RecordPath> conversation;
  std::optional<RecordPath> id;
  std::optional<RecordPath> after;
};

class MessageLabeller {
 public:
  using Rules = std::shared_ptr<const std::vector<StackRule>>;

  struct Labelling {
    RuleLabel label;
    MessageSelected event;  ///< the caller fills in the receivers
  };

  /// `life` is the time at which this incarnation of the sender started, in nanoseconds.
  MessageLabeller(Rules rules, AgentId self, std::uint64_t life) : rules_(std::move(rules)), self_(self), life_(life) {}

  /// Returns nothing if no rule selects the message. Otherwise it also copies the label into `submitted`, which is the
  /// event that names the message for the checkers, or null. `receiver` is kNobody if there are several.
  std::optional<Labelling> label(const RecordPtr& message, MessageSubmitted* submitted, AgentId receiver = kNobody);
  /// Returns the events about the kinds that rules have passed over since the last call.
  std::vector<KindPassedOver> take_passed_over() { return std::exchange(unreported_, {}); }

 private:
  /// The names of a message that has an `id`.
  struct Names {
    std::uint64_t for_layers = 0;
    std::uint64_t for_checkers = 0;  ///< the value is 0 if no event names the message
  };

  void note_passed_over(const RecordPtr& message);
  void choose_order(const StackRule& rule, const RecordPtr& message, AgentId receiver, Labelling& result,
                    MessageSubmitted* submitted);
  void link_dependencies(const StackRule& rule, const RecordPtr& message, AgentId receiver,
                         const std::string& conversation, Labelling& result, MessageSubmitted* submitted);

  Rules rules_;
  AgentId self_;
  std::uint64_t life_;
  std::uint64_t last_number_ = 0;
  /// For each conversation and `id`, the latest message to each receiver, and under kNobody the latest to several. A
  /// protocol may send one step to its receivers one by one. Any later message may name an `id`, so none is removed.
  std::map<std::pair<std::string, std::string>, std::map<AgentId, Names>> named_;
  std::set<std::pair<std::size_t, std::string_view>> passed_over_;  ///< each rule's position with a kind's name
  std::vector<KindPassedOver> unreported_;
};

}  // namespace conclave
