// A replica that makes no progress tells its peers which request it waits for, because the leader may lack it.
#pragma once

#include <cstdint>

#include "core/protocol.hpp"
#include "protocols/consensus/announcements.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

/// Returns the request that goes with a timeout or a status: the oldest one that waits, or null if the pacing holds it
/// back. A large request is announced to all peers instead. `attempt` counts the messages of that kind in the view,
/// from 1.
inline ClientRequestPtr request_to_attach(const View& view, std::uint64_t attempt, const Service& service,
                                          const RetransmitPacing& pacing, Outbox& out) {
  ClientRequestPtr request = service.oldest();
  if (!request || !pacing.repeats(attempt, request->bytes())) return nullptr;
  if (!is_announced(request->bytes(), pacing)) return pacing.relays(view, request->bytes()) ? request : nullptr;

  out.broadcast(view.peers, RequestRelay::notice(*request));
  return nullptr;
}

}  // namespace conclave
