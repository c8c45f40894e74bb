// What clients and replicas say to each other, whichever protocol orders the requests. Each is signed by its sender
// over all its fields.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/containers/memo.hpp"
#include "core/digest.hpp"
#include "core/optional_part.hpp"
#include "core/record.hpp"
#include "core/signature.hpp"
#include "protocols/consensus/client_session.hpp"
#include "protocols/consensus/memo_for.hpp"

namespace conclave {

/// The approximate size of a request without its operation.
inline constexpr std::uint64_t kRequestOverheadBytes = 100;

/// An operation that the client wants executed. Its `number` orders the requests of one session (PBFT's timestamp).
struct ClientRequest : RecordOf<ClientRequest> {
  static constexpr std::string_view kName = "request";
  AgentId client = kNobody;
  std::uint64_t number = 0;
  Filler operation;
  std::optional<Digest> subject;  ///< as of Request
  /// The number of transactions of a bundle (bundler.hpp). It is absent for a single one.
  std::optional<std::uint32_t> transactions{};
  Signature signature;
  Memo<Digest> digest_memo{};  ///< not fields: they follow from them
  MemoFor<Digest, Digest> history_memo{};
  ClientSession session() const { return ClientSession::of(client, number); }
  /// Its approximate size on the wire, for byte limits.
  std::uint64_t bytes() const { return operation.bytes + kRequestOverheadBytes; }
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("number", self.number);
    field("operation", self.operation);
    field("subject", self.subject);
    optional_part(field, "transactions", self.transactions);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::request}; }
  /// Names the request: of all its bytes.
  Digest digest() const {
    return digest_memo.get([this] { return Digest::of(encode().bytes); });
  }
  /// The history of executed requests that it makes of the one before.
  Digest history_after(const Digest& before) const {
    return history_memo.get(before, [&] {
      std::string both;
      for (const Digest& part : {before, digest()})
        both.append(reinterpret_cast<const char*>(part.bytes.data()), part.bytes.size());
      return Digest::of(both);
    });
  }
};
using ClientRequestPtr = std::shared_ptr<const ClientRequest>;

/// A question about the state that changes nothing, so that it need not be ordered. Numbered among the requests of its
/// client. What it asks does not matter here: the answer is the state itself.
struct ClientQuery : RecordOf<ClientQuery> {
  static constexpr std::string_view kName = "query";
  AgentId client = kNobody;
  std::uint64_t number = 0;
  Filler operation;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("number", self.number);
    field("operation", self.operation);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::request}; }
};

/// What became of a request. The result is a digest of the replica's state after it, so equal results mean equal
/// histories; `view` tells the client whom to ask first next time.
struct ClientReply : RecordOf<ClientReply> {
  static constexpr std::string_view kName = "reply";
  std::uint64_t view = 0;
  std::uint64_t number = 0;
  AgentId client = kNobody;
  Digest result;
  std::optional<Digest> subject;  ///< of the request: what this replica stands behind
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("number", self.number);
    field("client", self.client);
    field("result", self.result);
    field("subject", self.subject);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::reply}; }
};

/// A reply and what the service has to say besides: bytes that travel and mean nothing here.
struct ClientAnswer : RecordOf<ClientAnswer> {
  static constexpr std::string_view kName = "answer";
  std::shared_ptr<const ClientReply> reply;
  Filler content;
  static void fields(auto& self, auto& field) {
    field("reply", self.reply);
    field("content", self.content);
  }
  Meaning meaning() const { return {MessageRole::reply}; }
};

/// The reply that a message is or holds; nullptr if there is none.
inline std::shared_ptr<const ClientReply> reply_in(const RecordPtr& message) {
  if (const auto* answer = message->as<ClientAnswer>()) return answer->reply;
  return message->as<ClientReply>() ? std::static_pointer_cast<const ClientReply>(message) : nullptr;
}

}  // namespace conclave
