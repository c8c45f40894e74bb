// The events of the delivery layers that occur only under the opt-in policies of policies.hpp.
#pragma once

#include <cstdint>
#include <string_view>

#include "words/delivery/events.hpp"

namespace conclave {

/// The `reason` of a dead letter under `after_dead_letter: give_up`.
inline constexpr std::string_view kFollowsDeadLetter = "it is ordered after a dead letter";

/// A durable sender has synced the copy for one receiver, so it will send it even after a restart.
struct MessageAccepted : RecordOf<MessageAccepted> {
  static constexpr std::string_view kName = "message_accepted";
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  AgentId to = kNobody;
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("number", self.number);
    field("to", self.to);
  }
};

/// A durable receiver has acknowledged or recorded a message ahead of its delivery, so a restart can now lose it.
struct MessageAtRisk : RecordOf<MessageAtRisk> {
  static constexpr std::string_view kName = "message_at_risk";
  MessageName message;
  static void fields(auto& self, auto& field) { field("message", self.message); }
};

/// An ordering layer has dropped messages that waited for their turn, because their sender has given them up.
struct MessagesDiscarded : RecordOf<MessagesDiscarded> {
  static constexpr std::string_view kName = "messages_discarded";
  AgentId from = kNobody;
  std::uint64_t count = 0;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("count", self.count);
  }
};

}  // namespace conclave
