// Reports that a peer has reached a limit. The results count the reports by these names.
//
// A peer reports each limit that it reaches at most once per heartbeat, including those of the queues. The fixed limits
// are these:
//
//   name         limit                                                 value  beyond it
//   ihave_ids    ids in one IHAVE                                      5,000  the oldest ids are not advertised
//   requests     outstanding requests that one advertiser has started  5,000  its further ids are ignored
//   advertisers  advertisers per requested message                        64  further ones are not asked
//   answers      answers to one peer for one message                       3  its IWANT is ignored
//   idontwants   stored IDONTWANTs                                     4,096  further ones are ignored
//   send_queue   large messages in the layer's queue                   1,024  the oldest goes to the link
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
