// The messages between programs, their clients and their services. Each holds one JSON object, the body of a message of
// Maelstrom's protocol (github.com/jepsen-io/maelstrom, doc/protocol.md). The network supplies the sender, unless the
// message is forwarded.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "core/meaning.hpp"
#include "core/roster.hpp"
#include "words/maelstrom/json_text.hpp"

namespace conclave {

struct NodeMessage : RecordOf<NodeMessage> {
  static constexpr std::string_view kName = "node_message";
  JsonText body;
  /// Lets faults select the message. Its `type` is the phase, and the view and the slot are read from the members that
  /// programs most often use for them.
  Meaning meaning() const {
    return {MessageRole::none, body.member("type"), number({"term", "view", "round", "epoch"}),
            number({"index", "slot", "sequence", "height"})};
  }
  static void fields(auto& self, auto& field) { field("body", self.body); }

 private:
  /// Returns the first of these members that is a non-negative integer.
  std::optional<std::uint64_t> number(std::initializer_list<std::string_view> names) const;
};

inline RecordPtr node_message(const Json& body) {
  NodeMessage message;
  message.body = JsonText(body);
  return share(std::move(message));
}

/// A message whose `src` is not its sender, as when a follower passes a client's request on to the leader.
struct ForwardedMessage : RecordOf<ForwardedMessage> {
  static constexpr std::string_view kName = "forwarded_message";
  AgentId src = kNobody;
  RecordPtr body;  ///< a NodeMessage
  static void fields(auto& self, auto& field) {
    field("src", self.src);
    field("body", self.body);
  }
};

inline RecordPtr forwarded_message(AgentId src, const Json& body) {
  ForwardedMessage message;
  message.src = src;
  message.body = node_message(body);
  return share(std::move(message));
}

/// A message as its receiver sees it.
struct ReceivedMessage {
  AgentId src = kNobody;
  Json body;  ///< an object
};
/// Returns nothing if the record is not a valid message of this protocol.
std::optional<ReceivedMessage> received_message(AgentId sender, const Record& record, const Roster& roster);

/// Maelstrom's error codes. A definite one says that the operation has not happened and will not.
enum class NodeError : int {
  timeout = 0,
  node_not_found = 1,
  not_supported = 10,
  temporarily_unavailable = 11,
  malformed_request = 12,
  crash = 13,
  abort = 14,
  key_does_not_exist = 20,
  key_already_exists = 21,
  precondition_failed = 22,
  txn_conflict = 30,
};
constexpr bool is_definite(int code) {
  return code == 1 || (code >= 10 && code <= 12) || code == 14 || (code >= 20 && code <= 22) || code == 30;
}

/// Returns the message's `type`, or an empty string if it has none.
inline std::string type_of(const Json& body) {
  const auto type = body.find("type");
  return type != body.end() && type->is_string() ? type->get<std::string>() : std::string();
}

/// The answer to `request`, of this type and with these members.
inline Json reply_to(const Json& request, std::string_view type, Json members = Json::object()) {
  members["type"] = type;
  if (const auto id = request.find("msg_id"); id != request.end()) members["in_reply_to"] = *id;
  return members;
}
inline Json error_to(const Json& request, NodeError code, std::string_view text) {
  return reply_to(request, "error", {{"code", static_cast<int>(code)}, {"text", text}});
}

}  // namespace conclave
