// The option `queued` of all crashes: what happens to the messages that wait for the agent's link.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/behaviour.hpp"
#include "core/params.hpp"

namespace conclave {

enum class QueuedMessages : std::uint8_t { sent, lost };

template <>
struct Choices<QueuedMessages> {
  static constexpr std::pair<QueuedMessages, std::string_view> kNames[] = {{QueuedMessages::sent, "sent"},
                                                                           {QueuedMessages::lost, "lost"}};
};

inline constexpr std::string_view kQueuedMeaning =
    "what happens to messages that have not left the agent's link when it crashes; if not given, they are `lost`, "
    "except those of a given step right after which it crashes; under TCP, `sent` covers only the send buffers";

/// True if the crash comes at the very end of the step that `after` selects.
inline bool follows_step(const std::optional<AfterStep>& after) {
  return after && after->wait == Duration::zero();
}

inline bool loses_queue(std::optional<QueuedMessages> choice, bool is_sent_by_default) {
  return choice ? *choice == QueuedMessages::lost : !is_sent_by_default;
}

/// A crash right after a step would otherwise lose the very messages that the user has selected.
inline bool spares_step(std::optional<QueuedMessages> choice, bool is_after_step) {
  return is_after_step && choice != QueuedMessages::lost;
}

}  // namespace conclave
