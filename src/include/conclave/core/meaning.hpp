// The purpose of a message, in terms that all protocols share. A fault can then select votes, or the messages of the
// second view, in any protocol. A kind of message declares its meaning beside its fields, and otherwise has no role:
//
//   Meaning meaning() const { return {MessageRole::vote, "prepare", view, sequence}; }
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/choices.hpp"

namespace conclave {

enum class MessageRole : std::uint8_t {
  none,
  request,          ///< a client's request to the service
  reply,            ///< the service's answer to a client
  proposal,         ///< a leader's value for a slot, a block, entries of a log
  vote,             ///< a vote in favour of a proposal or a leader, in any phase
  view_change,      ///< a request to leave a view, a round or a leader
  new_view,         ///< a leader's announcement that a view has begun
  acknowledgement,  ///< a confirmation that messages have arrived
  announcement,     ///< an announcement of what is to be auctioned
  bid,
  award,
};

template <>
struct Choices<MessageRole> {
  static constexpr std::pair<MessageRole, std::string_view> kNames[] = {
      {MessageRole::request, "request"},
      {MessageRole::reply, "reply"},
      {MessageRole::proposal, "proposal"},
      {MessageRole::vote, "vote"},
      {MessageRole::view_change, "view_change"},
      {MessageRole::new_view, "new_view"},
      {MessageRole::acknowledgement, "acknowledgement"},
      {MessageRole::announcement, "announcement"},
      {MessageRole::bid, "bid"},
      {MessageRole::award, "award"}};
};

struct Meaning {
  MessageRole role = MessageRole::none;
  std::string_view phase{};  ///< the phase as the protocol's paper calls it, such as "prepare" or "precommit"
  std::optional<std::uint64_t> view{};  ///< the number of the view, round or term
  std::optional<std::uint64_t> slot{};  ///< the sequence number, height or index
};

}  // namespace conclave
