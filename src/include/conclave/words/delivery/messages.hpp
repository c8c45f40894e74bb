// The envelopes and control messages of delivery layers, and their notices to the layers and the protocol inside them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/containers/memo.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

/// A message with a sequence number. The sender numbers its messages to each receiver separately.
struct DeliveryEnvelope : RecordOf<DeliveryEnvelope> {
  static constexpr std::string_view kName = "delivery_envelope";
  std::uint64_t epoch = 0;     ///< the sender's incarnation; numbering starts again after a restart without state
  std::uint64_t sequence = 0;  ///< the sender numbers its messages to this receiver from 1
  std::uint64_t floor = 0;     ///< all lower numbers have been delivered or given up
  std::uint32_t attempt = 0;   ///< the first transmission is attempt 1
  Duration patience{};         ///< how long the receiver may delay its acknowledgement, to combine several
  RecordPtr body;
  Memo<std::uint64_t> content{};  ///< a cached hash of the body, which receivers compare; not encoded
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("sequence", self.sequence);
    field("floor", self.floor);
    field("attempt", self.attempt);
    field("patience", self.patience);
    field("body", self.body);
  }
};

/// Acknowledges the message `sequence` and, cumulatively, all messages up to `low`.
struct DeliveryAck : RecordOf<DeliveryAck> {
  static constexpr std::string_view kName = "delivery_ack";
  std::uint64_t epoch = 0;  ///< the epoch of the acknowledged message
  std::uint64_t sequence = 0;
  std::uint32_t attempt = 0;   ///< the attempt that this acknowledgement answers
  bool accepted = true;        ///< the value is false if the receiver had no room for the message, and dropped it
  std::uint64_t low = 0;       ///< the receiver has delivered all messages up to this number
  std::uint32_t credit = 0;    ///< how many messages beyond `low` the receiver accepts
  std::uint64_t receiver = 0;  ///< the receiver's incarnation
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("sequence", self.sequence);
    field("attempt", self.attempt);
    field("accepted", self.accepted);
    field("low", self.low);
    field("credit", self.credit);
    field("receiver", self.receiver);
  }
};

/// The receiver's ordering layer has buffered this message. The sender stops retransmitting it but must keep it,
/// because the receiver may still lose its state.
struct DeliveryHeld : RecordOf<DeliveryHeld> {
  static constexpr std::string_view kName = "delivery_held";
  std::uint64_t epoch = 0;  ///< all fields are as in DeliveryAck
  std::uint64_t sequence = 0;
  std::uint32_t attempt = 0;
  std::uint64_t low = 0;
  std::uint32_t credit = 0;
  std::uint64_t receiver = 0;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("sequence", self.sequence);
    field("attempt", self.attempt);
    field("low", self.low);
    field("credit", self.credit);
    field("receiver", self.receiver);
  }
};

/// A message that passes a layer untouched: bulk data, which the network itself delivers once or not at all, or a
/// message for which a rule of `messages` skips that layer.
struct BulkEnvelope : RecordOf<BulkEnvelope> {
  static constexpr std::string_view kName = "bulk_envelope";
  RecordPtr body;
  static void fields(auto& self, auto& field) { field("body", self.body); }
};

/// A message with its sequence number within a lane. A lane is a conversation or a key.
struct SequencedEnvelope : RecordOf<SequencedEnvelope> {
  static constexpr std::string_view kName = "sequenced_envelope";
  std::uint64_t epoch = 0;
  std::uint32_t lane = 0;  ///< the conversation or the key
  std::uint64_t sequence = 0;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("lane", self.lane);
    field("sequence", self.sequence);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const {
    facts.is_ordered = true;
    facts.place = {epoch, lane, sequence, sequence - 1, {}};
  }
};

/// A negative acknowledgement: the receiver lacks the numbers from `first` to `last`.
struct SequencedNak : RecordOf<SequencedNak> {
  static constexpr std::string_view kName = "sequenced_nak";
  std::uint64_t epoch = 0;
  std::uint32_t lane = 0;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("lane", self.lane);
    field("first", self.first);
    field("last", self.last);
  }
};

/// The sender declares that the missing messages in [first, below) will never arrive.
struct SequencedSkip : RecordOf<SequencedSkip> {
  static constexpr std::string_view kName = "sequenced_skip";
  std::uint64_t epoch = 0;
  std::uint32_t lane = 0;
  std::uint64_t first = 0;
  std::uint64_t below = 0;  ///< the first number after the skipped ones
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("lane", self.lane);
    field("first", self.first);
    field("below", self.below);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

// The following records pass between the layers of one agent, as messages to itself. They never cross the network, and
// a layer drops any that come from another agent.

/// Tells an ordering layer that it runs inside a reliable layer. Missing messages will then arrive or be declared lost,
/// so it need not request them. It must report the messages that it buffers, with DeliveryTurn.
struct DeliveryCarried : RecordOf<DeliveryCarried> {
  static constexpr std::string_view kName = "delivery_carried";
  bool confirms = false;  ///< the reliable layer also reports deliveries, not only messages that it gives up
  static void fields(auto& self, auto& field) { field("confirms", self.confirms); }
};

/// From an ordering layer to the reliable layer: a message has been buffered (`waits`), or has left the buffer.
struct DeliveryTurn : RecordOf<DeliveryTurn> {
  static constexpr std::string_view kName = "delivery_turn";
  bool waits = false;
  std::uint64_t ticket = 0;  ///< the ticket names the message; with `waits`, it is assigned to the one being processed
  static void fields(auto& self, auto& field) {
    field("waits", self.waits);
    field("ticket", self.ticket);
  }
};

/// Reports the outcome of a sent message: always if it is given up, and with the option `confirm` also on delivery.
struct DeliveryNotice : RecordOf<DeliveryNotice> {
  static constexpr std::string_view kName = "delivery_notice";
  std::uint64_t token = 0;
  AgentId to = kNobody;
  std::string state;
  std::uint32_t attempts = 0;
  RecordPtr body;  ///< the message whose outcome is reported
  static void fields(auto& self, auto& field) {
    field("token", self.token);
    field("to", self.to);
    field("state", self.state);
    field("attempts", self.attempts);
    field("body", self.body);
  }
};

/// A receiver has restarted without its state. Messages that it had delivered are not sent again.
struct DeliveryForgotten : RecordOf<DeliveryForgotten> {
  static constexpr std::string_view kName = "delivery_forgotten";
  AgentId to = kNobody;
  std::vector<RecordPtr> awaited;  ///< the messages that the receiver will still get, in the order of their sending
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("awaited", self.awaited);
  }
};

/// Asks the reliable layer for the state of a token. Copies of messages get the tokens 1, 2, 3… in the order of their
/// submission, and those of one multicast in the order of their receivers. Token 0 means the latest copy, so a protocol
/// can learn the token of a message that it has just sent.
struct DeliveryQuery : RecordOf<DeliveryQuery> {
  static constexpr std::string_view kName = "delivery_query";
  std::uint64_t token = 0;
  static void fields(auto& self, auto& field) { field("token", self.token); }
};

/// The answer to a DeliveryQuery: in_flight, delivered, dead_lettered, expired or unknown.
struct DeliveryState : RecordOf<DeliveryState> {
  static constexpr std::string_view kName = "delivery_state";
  std::uint64_t token = 0;
  std::string state;
  static void fields(auto& self, auto& field) {
    field("token", self.token);
    field("state", self.state);
  }
};

}  // namespace conclave
