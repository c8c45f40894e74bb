// Counts the payload and control traffic of dissemination layers from `sent` events. Bytes include the network's header
// and the envelopes of outer layers.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "core/event.hpp"
#include "words/coded/messages.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

struct GossipVolume {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  GossipVolume& operator+=(const GossipVolume& other) {
    messages += other.messages;
    bytes += other.bytes;
    return *this;
  }
};

struct GossipTraffic {
  /// Requires a `sent` event.
  void observe(const Event& event) {
    const std::uint64_t copies = std::uint64_t{event.copy} + 1;
    const GossipVolume sent{copies, copies * event.amount};

    for (const Record* part = event.record.get(); part; part = part->enclosed()) {
      if (const auto* envelope = part->as<GossipEnvelope>()) {
        payload += sent;
        if (const GossipPublication* publication = envelope->publication()) payload_by_id[publication->id] += sent;
        return;
      }
      if (const CodedFragments* coded = fragments_in(*part)) {
        payload += sent;
        if (coded->header) payload_by_id[coded->header->id] += sent;
        return;
      }
      if (gossip_control(*part->type) != GossipControl::none) {
        control += sent;
        control_by_kind[part->type->name] += sent;
        return;
      }
    }
  }

  GossipVolume payload_of(const GossipId& id) const {
    const auto found = payload_by_id.find(id);
    return found == payload_by_id.end() ? GossipVolume{} : found->second;
  }

  GossipVolume payload;
  GossipVolume control;
  std::map<GossipId, GossipVolume> payload_by_id;
  std::map<std::string_view, GossipVolume> control_by_kind;
};

}  // namespace conclave
