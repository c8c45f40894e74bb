#include "words/maelstrom/messages.hpp"

#include <charconv>

namespace conclave {

std::optional<std::uint64_t> NodeMessage::number(std::initializer_list<std::string_view> names) const {
  for (const std::string_view name : names) {
    const std::string_view found = body.member(name);
    std::uint64_t value = 0;
    const auto [end, problem] = std::from_chars(found.data(), found.data() + found.size(), value);
    if (!found.empty() && problem == std::errc() && end == found.data() + found.size()) return value;
  }
  return std::nullopt;
}

std::optional<ReceivedMessage> received_message(AgentId sender, const Record& record, const Roster& roster) {
  const auto* forwarded = record.as<ForwardedMessage>();
  if (forwarded && (!forwarded->body || index(forwarded->src) >= roster.size())) return std::nullopt;

  const auto* message = (forwarded ? *forwarded->body : record).as<NodeMessage>();
  Json body = message ? message->body.parse() : Json();
  if (!body.is_object()) return std::nullopt;
  return ReceivedMessage{forwarded ? forwarded->src : sender, std::move(body)};
}

}  // namespace conclave
