// The option `queued` of all crashes: what happens to the messages that wait for the agent's link.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/params.hpp"

namespace conclave {

enum class QueuedMessages : std::uint8_t { sent, lost };

template <>
struct Choices<QueuedMessages> {
  static constexpr std::pair<QueuedMessages, std::string_view> kNames[] = {{QueuedMessages::sent, "sent"},
                                                                           {QueuedMessages::lost, "lost"}};
};

inline constexpr std::string_view kQueuedMeaning =
    "what happens to messages that have not left the agent's link when it crashes; if not given, they are `lost` in a "
    "crash at a time, and `sent` in one at a step of the protocol";

/// A crash at a step says which messages are the agent's last, so by default these still leave.
inline bool loses_queue(std::optional<QueuedMessages> choice, bool is_at_step) {
  return choice ? *choice == QueuedMessages::lost : !is_at_step;
}

}  // namespace conclave
