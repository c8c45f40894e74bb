// The events about messages and their delivery. Delivery layers, the protocols inside them, their checkers and their
// outcome share them.
//
// A message has two names. Its author gives it the true name, inside all layers, and checkers use that. A layer gives
// it an epoch and a sequence number for its own use. That second name may be wrong, which is what the checkers test.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/messages/rule_support.hpp"
#include "core/outbox.hpp"
#include "core/record.hpp"

namespace conclave {

/// The true name of a message. An author that has lost its state numbers from 1 again, in a new incarnation. `life` is
/// the time at which that incarnation started, in nanoseconds.
struct MessageName {
  AgentId author = kNobody;
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("life", self.life);
    field("number", self.number);
  }
  auto operator<=>(const MessageName&) const = default;
};

/// Receivers of a message as data: one agent, a range or a list.
struct Addressees {
  AgentId first = kNobody;  ///< beside a list, this is the author if it gets a copy of its own
  std::uint32_t count = 0;
  std::vector<AgentId> list;  ///< if the list is not empty, it replaces the range
  static void fields(auto& self, auto& field) {
    field("first", self.first);
    field("count", self.count);
    field("list", self.list);
  }

  static Addressees of(const Recipients& to) {
    if (to.is_one()) return {to.only(), 1, {}};
    if (to.as_list()) return {kNobody, 0, *to.as_list()};
    return {to.as_range().first, to.as_range().count, {}};
  }
  /// The receivers of a multicast that also reaches its author.
  static Addressees with_author(const Recipients& others, AgentId author) {
    std::vector<AgentId> all;
    others.each(author, [&all](AgentId to, std::uint32_t) { all.push_back(to); });
    all.insert(std::lower_bound(all.begin(), all.end(), author), author);
    return {author, 0, std::move(all)};
  }
  bool includes_author() const { return !list.empty() && first != kNobody; }

  /// Calls visit(receiver) for each receiver in ascending order. The author is one only if includes_author().
  template <class Visit>
  void each(AgentId author, Visit&& visit) const {
    if (list.empty()) {
      for (const AgentId to : AgentRange{first, count})
        if (to != author) visit(to);
    } else {
      for (const AgentId to : list)
        if (to != author || to == first) visit(to);
    }
  }
  bool contains(AgentId id) const {
    return list.empty() ? AgentRange{first, count}.contains(id) : std::binary_search(list.begin(), list.end(), id);
  }
};

/// The author gives a message to its layers.
struct MessageSubmitted : RecordOf<MessageSubmitted> {
  static constexpr std::string_view kName = "message_submitted";
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  Addressees to;
  std::uint64_t content = 0;       ///< a value that identifies the message's content
  std::uint32_t conversation = 0;  ///< the conversation within which the author wants order
  std::uint32_t key = 0;           ///< `per_key` orders only the messages that have the same key
  std::vector<MessageName> requires_before;
  /// The position of the rule of `messages` that has selected the message, and its choice. Neither is encoded.
  std::optional<std::uint16_t> rule{};
  MessageOrder order = MessageOrder::of_stack;
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("number", self.number);
    field("to", self.to);
    field("content", self.content);
    field("conversation", self.conversation);
    field("key", self.key);
    field("requires", self.requires_before);
  }
};

/// The layers have delivered a message to its receiver.
struct MessageReceived : RecordOf<MessageReceived> {
  static constexpr std::string_view kName = "message_received";
  static constexpr bool kDecision = true;
  MessageName message;
  std::uint64_t content = 0;
  bool is_best_effort = false;  ///< a rule of `messages` has let the message skip all layers; not encoded
  static void fields(auto& self, auto& field) {
    field("message", self.message);
    field("content", self.content);
  }
};

/// The author has been notified of the outcome of the copy for one receiver.
struct MessageSettled : RecordOf<MessageSettled> {
  static constexpr std::string_view kName = "message_settled";
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  AgentId to = kNobody;
  std::string state;  ///< the state is `delivered`, `dead_lettered` or `expired`
  std::uint32_t attempts = 0;
  std::uint64_t token = 0;  ///< the copy's token in the reporting layer, or 0 if the copy has none of its own
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("number", self.number);
    field("to", self.to);
    field("state", self.state);
    field("attempts", self.attempts);
    field("token", self.token);
  }
};

/// The author has queried the state of the copy for one receiver, and this is the answer.
struct MessageAsked : RecordOf<MessageAsked> {
  static constexpr std::string_view kName = "message_asked";
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  AgentId to = kNobody;
  std::uint64_t token = 0;
  std::string state;  ///< the state is `in_flight`, `delivered`, `dead_lettered`, `expired` or `unknown`
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("number", self.number);
    field("to", self.to);
    field("token", self.token);
    field("state", self.state);
  }
};

/// A layer retransmits a message.
struct Retransmitted : RecordOf<Retransmitted> {
  static constexpr std::string_view kName = "retransmitted";
  std::uint64_t token = 0;  ///< the copy's token in the layer's ledger
  AgentId to = kNobody;
  std::uint32_t attempt = 0;  ///< the first retransmission is attempt 2
  static void fields(auto& self, auto& field) {
    field("token", self.token);
    field("to", self.to);
    field("attempt", self.attempt);
  }
};

/// A layer gives a message up, and says why.
struct DeadLettered : RecordOf<DeadLettered> {
  static constexpr std::string_view kName = "dead_lettered";
  std::uint64_t token = 0;
  AgentId to = kNobody;
  std::string message;  ///< the name of the message's kind
  std::string state;    ///< the state is `dead_lettered` or `expired`
  std::string reason;
  std::uint32_t attempts = 0;
  static void fields(auto& self, auto& field) {
    field("token", self.token);
    field("to", self.to);
    field("message", self.message);
    field("state", self.state);
    field("reason", self.reason);
    field("attempts", self.attempts);
  }
};

/// A message has arrived that contradicts the numbering of its sender.
struct SequenceViolation : RecordOf<SequenceViolation> {
  static constexpr std::string_view kName = "sequence_violation";
  std::string kind;  ///< the kind is `duplicate`, `regression`, `stale_epoch`, `equivocation` or `beyond_window`
  AgentId from = kNobody;
  std::uint32_t conversation = 0;
  std::uint64_t expected = 0;
  std::uint64_t received = 0;
  static void fields(auto& self, auto& field) {
    field("kind", self.kind);
    field("from", self.from);
    field("conversation", self.conversation);
    field("expected", self.expected);
    field("received", self.received);
  }
};

/// A layer rejects a message, and gives the reason.
struct DeliveryRefused : RecordOf<DeliveryRefused> {
  static constexpr std::string_view kName = "delivery_refused";
  AgentId from = kNobody;
  std::string message;  ///< the name of the message's kind
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("message", self.message);
    field("reason", self.reason);
  }
};

/// A buffer of a layer has reached a new high-water mark.
struct BufferLevel : RecordOf<BufferLevel> {
  static constexpr std::string_view kName = "buffer_level";
  std::string buffer;
  AgentId peer = kNobody;
  std::uint64_t level = 0;
  std::uint64_t bound = 0;
  static void fields(auto& self, auto& field) {
    field("buffer", self.buffer);
    field("peer", self.peer);
    field("level", self.level);
    field("bound", self.bound);
  }
};

/// A message has arrived out of order, and is buffered until its turn.
struct MessageHeld : RecordOf<MessageHeld> {
  static constexpr std::string_view kName = "message_held";
  AgentId from = kNobody;
  std::uint32_t conversation = 0;
  std::uint64_t expected = 0;
  std::uint64_t received = 0;
  std::uint64_t position = 0;  ///< the position of the message among those that wait, from 1
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("conversation", self.conversation);
    field("expected", self.expected);
    field("received", self.received);
    field("position", self.position);
  }
};

/// Buffered messages have been released in order.
struct MessagesDrained : RecordOf<MessagesDrained> {
  static constexpr std::string_view kName = "messages_drained";
  AgentId from = kNobody;
  std::uint32_t conversation = 0;
  std::uint64_t count = 0;
  Duration waited{};              ///< the sum of the messages' waits
  std::vector<Duration> waits{};  ///< the wait of each message, which is not encoded
  void add(Duration wait) {
    count++;
    waited += wait;
    waits.push_back(wait);
  }
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("conversation", self.conversation);
    field("count", self.count);
    field("waited", self.waited);
  }
};

/// An ordering layer skips numbers that will never arrive.
struct GapSkipped : RecordOf<GapSkipped> {
  static constexpr std::string_view kName = "gap_skipped";
  AgentId from = kNobody;
  std::uint32_t conversation = 0;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("conversation", self.conversation);
    field("first", self.first);
    field("last", self.last);
    field("reason", self.reason);
  }
};

}  // namespace conclave
