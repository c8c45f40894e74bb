// What waits at an agent's own link. An agent gets this state only when it first needs it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/queues/fair_link.hpp"
#include "simulator/engine/queues/message_part.hpp"
#include "simulator/engine/queues/pair_tags.hpp"
#include "simulator/engine/queues/slot_map.hpp"

namespace conclave {

/// The copies of a message for pairs that have the same tag. They begin and end together.
struct CopyBundle {
  WholeMessage message{};
  Recipients to = Recipients::one(kNobody);  ///< The agents of the sender's host among them get no copy.
  std::uint32_t copies = 0;                  ///< The copies that have not left.
  std::uint32_t all_copies = 0;              ///< The receivers of the whole message.
  std::uint32_t position = 0;                ///< The index in `to` of the next receiver.
  bool is_in_tags = false;                   ///< True if the tags of its pairs include its bytes.
  bool is_cut = false;                       ///< True if an outage of the link has ended its body.
  FairLink::Tag tag = 0;                     ///< When its packets are due.
  Time began = kNever;                       ///< When its head left.
  Time through_slowest_link{};               ///< An estimate, which is set only for PeerQueues.
};

struct OutgoingLink {
  Time due = kNever;  ///< The time of the event that serves the link next.
  /// The messages of steps that have not ended yet, in the order of sending.
  Fifo<CopyBundle> written;
  FairLink link;
  SlotList<CopyBundle> bundles;  ///< The items of the link.
  std::vector<PairTags> tags;    ///< The index is the priority.
  std::uint32_t transfers = 0;
  Time drained_at{};  ///< An estimate of when the messages in both lists will have left.
  Time back_at{};     ///< The end of the latest outage whose bodies have been cut.

  bool has_unsent() const { return !written.empty() || !link.idle(); }
};

/// A large message from the arrival of its head until its last packet passes the receiver's link.
struct IncomingBody {
  /// What the receiver knows about partitions and link outages that have begun since the head left.
  enum class Cut : std::uint8_t {
    unexpected,  ///< No check is scheduled.
    possible,    ///< A check is scheduled.
    escaped,     ///< The last packet has come through, though it may be held back.
    found,       ///< The body has left the link, and `lost` says why.
  };

  Time leaves{};     ///< The time for which the link rules have decided.
  Time began{};      ///< When the link began to carry it.
  Duration lag{};    ///< The time from `leaves` until its head joined the link.
  Duration delay{};  ///< This field and the next two are those of its Fate.
  Duration gap{};
  std::uint32_t duplicates = 0;
  std::uint64_t bytes = 0;                    ///< The size of the whole message, which only its duplicates need.
  FairLink::BodyId body = FairLink::kNoBody;  ///< It is set only while the body is open.
  std::uint32_t outage = 0;                   ///< The value of Agent::outage at its beginning.
  std::optional<DropReason> lost{};
  Cut cut = Cut::unexpected;
  bool is_unheard = false;  ///< True if the distance has lost its head, so that it has no body on the link.
};

struct IncomingPacket {
  CopyId id{};
  RecordPtr body{};
  std::uint64_t bytes = 0;
  Time arrived{};
  Time unhindered{};  ///< When it would be through if it had the link to itself.
  bool ends_body = false;
  bool is_transfer = false;
};

struct IncomingLink {
  using Bodies = SlotMap<2, IncomingBody>;
  /// A packet that has got its time on the link.
  struct Passing {
    Time through;
    CopyId id;
    RecordPtr body;
    std::optional<DropReason> lost;
    bool is_transfer;
  };

  struct UrgentBody {
    std::uint64_t number = 0;
    std::uint8_t priority = 0;
  };

  Time due = kNever;
  Time busy_from{};  ///< The link has been busy from this time up to its clock.
  Fifo<Passing> passing;
  Bodies bodies;                     ///< Their slots are the items of the link's bodies.
  SlotMap<1, FairLink::Tag> tags;    ///< The key is the sender.
  SlotList<IncomingPacket> waiting;  ///< The items of the link's packets.
  FairLink link;
  SlotMap<1, UrgentBody> urgent;  ///< The latest body with a priority that each sender has begun or continued.

  static Bodies::Key key_of(const CopyId& id) {
    constexpr int kCopyBits = 8;
    return {id.number << kCopyBits | id.copy, index(id.from)};
  }
};

struct AgentQueues {
  IncomingLink incoming;
  OutgoingLink outgoing;

  /// When each slower link behind its own would be free if the agent had that link to itself.
  std::map<std::uint64_t, Time> slower_links;
  std::uint64_t serials = 0;
  Time stopped_at = Time::min();  ///< When it last lost its unsent messages.

  /// The parcels for agents of its own host that a stop could still lose, by the time at which each has left.
  std::multimap<Time, std::uint32_t> on_loopback;
  std::map<AgentId, Time> loopback_free;  ///< When the latest copy for each of those agents has left.
};

}  // namespace conclave
