// The messages of the layer `causal`.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/containers/memo.hpp"
#include "core/record.hpp"
#include "protocols/delivery/causal/causal_counts.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

struct CausalEnvelope : RecordOf<CausalEnvelope> {
  static constexpr std::string_view kName = "causal_envelope";
  AgentId to = kNobody;
  std::uint32_t receivers = 0;  ///< if this is 0, the message counts as a unicast to each of its receivers
  CausalCounts sent;
  RecordPtr body;
  Memo<std::uint64_t> shape_memo{};  ///< the cached value of shape(), which is not encoded
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("receivers", self.receivers);
    field("sent", self.sent);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_ordered = facts.has_causal_counts = true; }
  /// Returns the shape of `sent`. Every receiver needs it, so it is computed once.
  std::uint64_t shape() const {
    return shape_memo.get([this] { return shape_of(sent); });
  }
  /// Returns the stream in which this receiver counts the message.
  CausalStream stream(AgentId from, AgentId receiver) const {
    return receivers == 0 ? CausalStream{receiver, 1, from} : CausalStream{to, receivers, from};
  }
};

/// The envelope of `algorithm: acknowledged`. Its counts leave out the unicasts that are known to be delivered.
struct CausalCompactEnvelope : RecordOf<CausalCompactEnvelope> {
  static constexpr std::string_view kName = "causal_compact_envelope";
  AgentId to = kNobody;
  std::uint32_t receivers = 0;
  std::uint64_t number = 0;  ///< the message's number in its stream
  CausalCounts sent;         ///< the counts of the streams to ranges, and the known incarnations of agents
  CausalCounts overdue;      ///< unicasts of any agent that were not acknowledged in time
  /// If not 0, the receiver's later messages wait for the permit with this serial number.
  std::uint64_t permit = 0;
  CausalCounts unconfirmed;  ///< the unicasts that the permit is about; empty if they are too many
  RecordPtr body;
  Memo<std::uint64_t> shape_memo{};  ///< the cached value of shape(), which is not encoded
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("receivers", self.receivers);
    field("number", self.number);
    field("sent", self.sent);
    field("overdue", self.overdue);
    field("permit", self.permit);
    field("unconfirmed", self.unconfirmed);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const {
    facts.is_ordered = facts.has_causal_counts = true;
    facts.needs_confirmation = receivers == 1;
  }
  std::uint64_t shape() const {
    return shape_memo.get([this] { return shape_of(sent); });
  }
};

/// Either kind of envelope. Borrows the record.
class CausalHeader {
 public:
  explicit CausalHeader(const Record& record)
      : plain_(record.as<CausalEnvelope>()), compact_(record.as<CausalCompactEnvelope>()) {}

  /// True if the record is an envelope with a message. All other functions require that.
  explicit operator bool() const { return (plain_ || compact_) && body(); }
  /// Returns nullptr for a plain envelope.
  const CausalCompactEnvelope* compact() const { return compact_; }
  const RecordPtr& body() const { return plain_ ? plain_->body : compact_->body; }
  const CausalCounts& sent() const { return plain_ ? plain_->sent : compact_->sent; }
  std::uint64_t shape() const { return plain_ ? plain_->shape() : compact_->shape(); }
  CausalStream stream(AgentId from, AgentId receiver) const {
    return plain_ ? plain_->stream(from, receiver) : CausalStream{compact_->to, compact_->receivers, from};
  }
  std::uint64_t number(const CausalStream& own) const {
    return plain_ ? count_of(plain_->sent, own) : compact_->number;
  }

  /// Calls visit(need) for each other stream to `receiver` on which the message depends.
  template <class Visit>
  void each_dependency(const CausalStream& own, AgentId receiver, Visit&& visit) const {
    const auto each = [&](const CausalCounts& counts) {
      for (const CausalCount& count : counts)
        if (count.reaches(receiver) && count.stream() != own) visit(CausalNeed{count.stream(), count.count});
    };
    each(sent());
    if (!compact_) return;
    each(compact_->overdue);
    each(compact_->unconfirmed);
  }

 private:
  const CausalEnvelope* plain_;
  const CausalCompactEnvelope* compact_;
};

/// The sender's unicasts up to this serial number are delivered, except for the overdue ones.
struct CausalPermit : RecordOf<CausalPermit> {
  static constexpr std::string_view kName = "causal_permit";
  std::uint64_t life = 0;
  std::uint64_t through = 0;
  CausalCounts overdue;
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("through", self.through);
    field("overdue", self.overdue);
  }
};

/// Acknowledges the delivery of a unicast if no reliable layer is directly outside.
struct CausalReceipt : RecordOf<CausalReceipt> {
  static constexpr std::string_view kName = "causal_receipt";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

/// These overdue messages have been delivered, so headers need not name them any more.
struct CausalRetired : RecordOf<CausalRetired> {
  static constexpr std::string_view kName = "causal_retired";
  CausalCounts counts;
  static void fields(auto& self, auto& field) { field("counts", self.counts); }
};

/// Messages of this stream of the sender will never come.
struct CausalGone : RecordOf<CausalGone> {
  static constexpr std::string_view kName = "causal_gone";
  AgentId to = kNobody;
  std::uint32_t receivers = 0;
  std::uint64_t first = 0;
  std::uint64_t below = 0;  ///< the first number after the lost ones
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("receivers", self.receivers);
    field("first", self.first);
    field("below", self.below);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

/// Asks whether the receiver has restarted without state, because the sender waits for its message with this number.
struct CausalQuestion : RecordOf<CausalQuestion> {
  static constexpr std::string_view kName = "causal_question";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

/// Answers a question or an announcement with the start of the sender's incarnation. No message of an earlier one will
/// come.
struct CausalLife : RecordOf<CausalLife> {
  static constexpr std::string_view kName = "causal_life";
  std::uint64_t began = 0;
  static void fields(auto& self, auto& field) { field("began", self.began); }
};

/// Announces that the sender has lost its state, and so declares that no message of a former life will come.
struct CausalRestarted : RecordOf<CausalRestarted> {
  static constexpr std::string_view kName = "causal_restarted";
  std::uint64_t began = 0;
  static void fields(auto& self, auto& field) { field("began", self.began); }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

}  // namespace conclave
