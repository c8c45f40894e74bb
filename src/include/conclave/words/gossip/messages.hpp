// The messages that all dissemination layers share. A broadcast of the inner protocol becomes one GossipPublication,
// which its origin signs. Each hop puts a new GossipEnvelope around that same object, so the payload is never copied.
//
// The origin signs the message, but not its hop count.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/containers/memo.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// Identifies a publication. `sequence` is the origin's time in nanoseconds, raised if necessary so that it increases.
/// An origin that restarts without state therefore does not reuse an id.
struct GossipId {
  AgentId origin = kNobody;
  std::uint64_t sequence = 0;
  static void fields(auto& self, auto& field) {
    field("origin", self.origin);
    field("sequence", self.sequence);
  }
  auto operator<=>(const GossipId&) const = default;
};

/// The agents to which a broadcast is addressed. Other members of the overlay relay it without delivering it.
struct GossipAudience {
  AgentId first{};
  std::uint32_t count = 0;
  static void fields(auto& self, auto& field) {
    field("first", self.first);
    field("count", self.count);
  }
  AgentRange range() const { return {first, count}; }
};

struct GossipPublication : RecordOf<GossipPublication> {
  static constexpr std::string_view kName = "gossip_publication";
  GossipId id;
  GossipAudience audience;
  RecordPtr body;
  Signature signature;               ///< `id.origin` has made it. It is blank if the layer does not sign.
  Memo<std::uint64_t> wire_bytes{};  ///< not a field: the encoded size, which all relays share
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("audience", self.audience);
    field("body", self.body);
    field("signature", self.signature);
  }
};

/// One copy of a publication on one hop. The outcome counts its bytes as payload.
struct GossipEnvelope : RecordOf<GossipEnvelope> {
  static constexpr std::string_view kName = "gossip_envelope";
  std::uint32_t hops = 0;  ///< links crossed when it arrives: 1 from the origin
  RecordPtr body;          ///< a GossipPublication, unless the envelope was corrupted
  static void fields(auto& self, auto& field) {
    field("hops", self.hops);
    field("body", self.body);
  }
  /// Returns null if the envelope is malformed.
  const GossipPublication* publication() const { return body ? body->as<GossipPublication>() : nullptr; }
};

/// Advertises publications that the sender can serve.
struct GossipIHave : RecordOf<GossipIHave> {
  static constexpr std::string_view kName = "gossip_ihave";
  std::vector<GossipId> ids;
  static void fields(auto& self, auto& field) { field("ids", self.ids); }
};

/// Requests advertised publications.
struct GossipIWant : RecordOf<GossipIWant> {
  static constexpr std::string_view kName = "gossip_iwant";
  std::vector<GossipId> ids;
  static void fields(auto& self, auto& field) { field("ids", self.ids); }
};

/// Asks a peer to advertise its publications, except the `ids` that the sender advertises with this message.
struct GossipPoll : RecordOf<GossipPoll> {
  static constexpr std::string_view kName = "gossip_poll";
  std::vector<GossipId> ids;
  static void fields(auto& self, auto& field) { field("ids", self.ids); }
};

/// The purpose of a control message of a dissemination layer.
enum class GossipControl : std::uint8_t {
  none,           ///< not a control message
  advertisement,  ///< offers publications that the sender has, as IHAVE does
  other,
};

/// Registers a kind of control message, so that the outcome counts its bytes and behaviours recognise it:
///   const bool registered = declare_gossip_control<Graft>();
bool declare_gossip_control(std::uint32_t tag, GossipControl purpose);
template <class Kind>
bool declare_gossip_control(GossipControl purpose = GossipControl::other) {
  return declare_gossip_control(kRecordTag<Kind>, purpose);
}
GossipControl gossip_control(const RecordType& kind);

/// The message of the protocol `gossip_peer`.
struct GossipItem : RecordOf<GossipItem> {
  static constexpr std::string_view kName = "gossip_item";
  Filler payload;
  static void fields(auto& self, auto& field) { field("payload", self.payload); }
};

}  // namespace conclave
