// What waits at an agent's own link. An agent gets this state only when it first needs it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/queues/outgoing_copies.hpp"
#include "simulator/engine/queues/slot_map.hpp"
#include "simulator/engine/queues/turn_queue.hpp"
#include "simulator/engine/queues/unsent_bytes.hpp"

namespace conclave {

/// The slots in `written` and `outgoing` refer to `copies`, and the others to the parcels of the QueuedTransport.
struct AgentQueues {
  /// A message in pieces that has begun to arrive. It is recorded only if something can lose or delay it.
  struct Arriving {
    Envelope envelope;  ///< The times for which the link rules have decided.
    Fate fate;
    Time first_arrival;
    std::optional<DropReason> outage{};
  };

  OutgoingCopies copies;
  /// The copies of steps that have not ended yet, in the order of sending.
  Fifo<std::uint32_t> written;
  TurnQueue outgoing;
  Time sending_turn = kNever;  ///< The time of the event that serves `outgoing` next.
  Time outgoing_until{};       ///< An estimate of when the messages in both lists will have left.
  UnsentBytes unsent_bytes;    ///< The bytes of those messages.
  /// When each slower link behind its own would be free if the agent had that link to itself.
  std::map<std::uint64_t, Time> slower_links;
  std::uint64_t serials = 0;
  Time stopped_at = Time::min();  ///< When it last lost its unsent messages.

  /// The copies for agents of its own host that a stop could still lose, by the time at which each has left.
  std::multimap<Time, std::uint32_t> on_loopback;
  std::map<AgentId, Time> loopback_free;  ///< When the latest copy for each of those agents has left.

  TurnQueue incoming;
  Time receiving_turn = kNever;
  SlotMap<2, Arriving> arriving;

  /// The key of a message in `arriving`.
  static SlotMap<2, Arriving>::Key key_of(const CopyId& id) { return {id.number, index(id.from)}; }
  bool has_unsent() const { return !written.empty() || !outgoing.empty(); }
};

}  // namespace conclave
