// The event by which results and warnings follow the rules of `messages`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/record.hpp"

namespace conclave {

/// A rule has selected a message that this agent sends. The event is no sign of activity, because a heartbeat has it
/// too.
struct MessageSelected : RecordOf<MessageSelected> {
  static constexpr std::string_view kName = "message_selected";
  std::uint32_t rule = 0;  ///< the rule's position in `messages`
  std::string message;     ///< the name of the message's kind
  std::uint32_t receivers = 0;
  std::uint32_t conversation = 0;    ///< the number under which the layers and their events know the conversation
  std::vector<std::string> missing;  ///< the keys of the rule whose fields the message lacks
  std::vector<std::string> unknown;  ///< the values of `after` that name no earlier message
  RecordPtr lacking{};               ///< the message itself if it lacks a field; not encoded
  static void fields(auto& self, auto& field) {
    field("rule", self.rule);
    field("message", self.message);
    field("receivers", self.receivers);
    field("conversation", self.conversation);
    field("missing", self.missing);
    field("unknown", self.unknown);
  }
};

}  // namespace conclave
