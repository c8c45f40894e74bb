// The option `queued` of all crashes: what happens to the messages that wait for the agent's link.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/hosting/work_control.hpp"
#include "core/outbox.hpp"
#include "core/params.hpp"

namespace conclave {

enum class QueuedMessages : std::uint8_t { sent, lost };

template <>
struct Choices<QueuedMessages> {
  static constexpr std::pair<QueuedMessages, std::string_view> kNames[] = {{QueuedMessages::sent, "sent"},
                                                                           {QueuedMessages::lost, "lost"}};
};

inline constexpr std::string_view kQueuedMeaning =
    "what happens to messages that have not left the agent's link when it crashes; `sent` if not given";

/// Call it just before the crash is reported.
inline void apply_to_queue(std::optional<QueuedMessages> choice, Outbox& out) {
  if (choice == QueuedMessages::lost) out.emit(WorkControl{.action = WorkControl::Action::lose_unsent});
}

}  // namespace conclave
