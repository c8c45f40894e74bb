// Records when each publication was last sent or advertised, and how many of its copies were sent and dropped.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

/// The publication of which the message carries erasure-coded fragments; null for other messages.
const GossipId* id_of_fragments(const Record& message);

class GossipActivity {
 public:
  struct Message {
    Time last = kStartOfRun;  ///< when it was last sent, advertised or dropped
    std::uint64_t bytes = 0;  ///< the size of one copy
    std::uint64_t sent = 0;
    std::uint64_t dropped = 0;
    /// The senders and receivers of the copies that a partition or a link outage dropped.
    std::set<std::pair<AgentId, AgentId>> blocked;
  };

  static constexpr EventKinds kInterests{EventKind::sent, EventKind::dropped};

  explicit GossipActivity(std::uint32_t agents) : envelopes_(agents), acquired_(agents, kNever) {}

  /// Requires an event of kInterests.
  void observe(const Event& event) {
    if (event.kind == EventKind::dropped) return note_drop(event);
    for (const Record* part = event.record.get(); part; part = part->enclosed()) {
      if (const auto* envelope = part->as<GossipEnvelope>()) {
        if (const GossipPublication* publication = envelope->publication()) note_copy(event, publication->id);
        return;
      }
      if (const GossipId* id = id_of_fragments(*part)) return note_copy(event, *id);

      if (gossip_control(*part->type) == GossipControl::none) continue;
      has_control_ = true;
      if (const auto* ihave = part->as<GossipIHave>())
        for (const GossipId& id : ihave->ids) messages_[id].last = event.time;
      if (const auto* poll = part->as<GossipPoll>())
        for (const GossipId& id : poll->ids) messages_[id].last = event.time;
    }
  }

  /// The agent has published a message, or received one for the first time.
  void note_acquired(const Event& event) { acquired_[index(event.agent)] = event.time; }

  const Message& of(const GossipId& id) { return messages_[id]; }
  /// True if the layer has sent control messages. It then needs both directions of a link.
  bool has_control() const { return has_control_; }
  /// False if the layer has only sent copies, each in the step in which its agent acquired a message.
  bool has_timers() const { return has_control_ || sends_later_; }

 private:
  /// A `dropped` event has no body, so the number of the sender's message identifies the publication.
  struct SentEnvelope {
    std::uint64_t number;
    Message* message;
  };

  void note_copy(const Event& event, const GossipId& id) {
    Message& message = messages_[id];
    message.last = event.time;
    sends_later_ = sends_later_ || event.time != acquired_[index(event.agent)];
    message.bytes = event.amount;
    message.sent += std::uint64_t{event.copy} + 1;
    envelopes_[index(event.agent)].push_back({event.message, &message});
  }

  void note_drop(const Event& event) {
    const std::vector<SentEnvelope>& sent = envelopes_[index(event.peer)];
    const auto envelope = std::ranges::lower_bound(sent, event.message, {}, &SentEnvelope::number);
    if (envelope == sent.end() || envelope->number != event.message) return;

    Message& message = *envelope->message;
    message.last = event.time;
    message.dropped++;
    const auto reason = static_cast<DropReason>(event.amount);
    if (is_cut(reason)) message.blocked.emplace(event.peer, event.agent);
  }

  std::map<GossipId, Message> messages_;
  std::vector<std::vector<SentEnvelope>> envelopes_;  ///< Each sender's envelopes, in ascending order.
  std::vector<Time> acquired_;                        ///< the latest time at which each agent acquired a message
  bool has_control_ = false;
  bool sends_later_ = false;
};

}  // namespace conclave
