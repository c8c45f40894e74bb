// Reports that a peer has reached a limit. The manual lists the limits by these names.
#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "core/outbox.hpp"
#include "words/gossip/events.hpp"

namespace conclave {

enum class GossipSubLimit : std::uint8_t {
  ihave_ids,
  requests,
  advertisers,
  answers,
  idontwants,
  send_queue,
  outbound_queue,
  outbound_timeout,
  validation_queue
};

class GossipSubLimits {
 public:
  /// Emits an event, unless this limit has had one since the last heartbeat.
  void reached(GossipSubLimit limit, Outbox& out) {
    const auto position = static_cast<std::size_t>(limit);
    if (reported_[position]) return;
    reported_[position] = true;
    GossipLimitReached event;
    event.limit = kNames[position];
    out.emit(std::move(event));
  }
  static std::string_view name(GossipSubLimit limit) { return kNames[static_cast<std::size_t>(limit)]; }
  void on_heartbeat() { reported_.reset(); }

 private:
  static constexpr std::array<std::string_view, 9> kNames{"ihave_ids",      "requests",         "advertisers",
                                                          "answers",        "idontwants",       "send_queue",
                                                          "outbound_queue", "outbound_timeout", "validation_queue"};
  std::bitset<kNames.size()> reported_;
};

}  // namespace conclave
