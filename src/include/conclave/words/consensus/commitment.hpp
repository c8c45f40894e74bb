// The messages and events of the layer `committed`, whose receivers accept a message only after replicas have agreed on
// it. They are declared apart from the layer, because the behaviours of Byzantine senders create them too.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

/// The value that the replicas agree on. It includes the receivers, so the message cannot be replayed to others.
struct AddressedMessage : RecordOf<AddressedMessage> {
  static constexpr std::string_view kName = "addressed_message";
  Addressees to;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("body", self.body);
  }
  Digest digest() const { return Digest::of(encode().bytes); }
};
using AddressedMessagePtr = std::shared_ptr<const AddressedMessage>;

/// A message with its proof: the signed replies of replicas that have executed the request to record it.
struct CommittedMessage : RecordOf<CommittedMessage> {
  static constexpr std::string_view kName = "committed_message";
  AddressedMessagePtr message;
  std::vector<RecordPtr> answers;
  static void fields(auto& self, auto& field) {
    field("message", self.message);
    field("answers", self.answers);
  }
};

/// A replica has executed the request to record a message, so the message is in the replicated log.
struct MessageRecorded : RecordOf<MessageRecorded> {
  static constexpr std::string_view kName = "message_recorded";
  AgentId sender = kNobody;
  Digest message;
  static void fields(auto& self, auto& field) {
    field("sender", self.sender);
    field("message", self.message);
  }
};

/// A sender releases a message, because the replicas have agreed on it.
struct MessageCommitted : RecordOf<MessageCommitted> {
  static constexpr std::string_view kName = "message_committed";
  /// The sender's number for the request that recorded the message.
  std::uint64_t request = 0;
  /// The name of the message's type.
  std::string kind;
  Digest message;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("kind", self.kind);
    field("message", self.message);
  }
};

/// A receiver has verified the proof, and delivers the message to its inner protocol.
struct MessageAdmitted : RecordOf<MessageAdmitted> {
  static constexpr std::string_view kName = "message_admitted";
  AgentId from = kNobody;
  std::string kind;
  Digest message;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("kind", self.kind);
    field("message", self.message);
  }
};

/// A receiver has rejected a message for lack of a valid proof.
struct MessageRefused : RecordOf<MessageRefused> {
  static constexpr std::string_view kName = "message_refused";
  AgentId from = kNobody;
  std::string kind;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("kind", self.kind);
    field("reason", self.reason);
  }
};

}  // namespace conclave
