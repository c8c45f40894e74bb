// SWIM's messages, and the notice that its layer gives to the protocol inside.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/choices.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

enum class MemberState : std::uint8_t { alive, suspect, dead };
template <>
struct Choices<MemberState> {
  static constexpr std::pair<MemberState, std::string_view> kNames[] = {
      {MemberState::alive, "alive"}, {MemberState::suspect, "suspect"}, {MemberState::dead, "dead"}};
};

/// A claim about one incarnation of a member.
struct MemberUpdate {
  static constexpr std::uint32_t kEncodedBytes = 13;
  AgentId member = kNobody;
  std::uint32_t incarnation = 0;
  MemberState state = MemberState::alive;
  AgentId accuser = kNobody;
  static void fields(auto& self, auto& field) {
    field("member", self.member);
    field("incarnation", self.incarnation);
    field("state", self.state);
    field("accuser", self.accuser);
  }
};

/// Updates as they travel. The padding stands for names and addresses, and for entries that a full list leaves
/// implicit.
struct MemberUpdates {
  std::vector<MemberUpdate> entries;
  Filler padding;

  /// Takes as many bytes on the wire as `count` entries of `entry_bytes`. Requires that the entries fit into those.
  static MemberUpdates padded(std::vector<MemberUpdate> listed, std::size_t count, std::uint64_t entry_bytes) {
    const auto bytes = static_cast<std::uint32_t>(count * entry_bytes - listed.size() * MemberUpdate::kEncodedBytes);
    return {std::move(listed), {bytes}};
  }
  static void fields(auto& self, auto& field) {
    field("entries", self.entries);
    field("padding", self.padding);
  }
};

struct SwimPing : RecordOf<SwimPing> {
  static constexpr std::string_view kName = "swim_ping";
  static constexpr bool kDatagram = true;
  std::uint32_t sequence = 0;
  bool begins_probe = false;  ///< False for a ping on behalf of another member.
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("begins_probe", self.begins_probe);
    field("updates", self.updates);
  }
};

/// Asks the receiver to ping `target` and to pass on the answer.
struct SwimPingRequest : RecordOf<SwimPingRequest> {
  static constexpr std::string_view kName = "swim_ping_request";
  static constexpr bool kDatagram = true;
  std::uint32_t sequence = 0;
  AgentId target = kNobody;
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("target", self.target);
    field("updates", self.updates);
  }
};

struct SwimAck : RecordOf<SwimAck> {
  static constexpr std::string_view kName = "swim_ack";
  static constexpr bool kDatagram = true;
  std::uint32_t sequence = 0;
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("updates", self.updates);
  }
};

/// Repeats an unanswered ping over a connection, which a firewall may let through although it drops datagrams.
struct SwimFallbackPing : RecordOf<SwimFallbackPing> {
  static constexpr std::string_view kName = "swim_fallback_ping";
  std::uint32_t sequence = 0;
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("updates", self.updates);
  }
};

struct SwimFallbackAck : RecordOf<SwimFallbackAck> {
  static constexpr std::string_view kName = "swim_fallback_ack";
  std::uint32_t sequence = 0;
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("updates", self.updates);
  }
};

/// The target of a ping request did not answer. It shows the prober that its own network works.
struct SwimNack : RecordOf<SwimNack> {
  static constexpr std::string_view kName = "swim_nack";
  static constexpr bool kDatagram = true;
  std::uint32_t sequence = 0;
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("updates", self.updates);
  }
};

struct SwimGossip : RecordOf<SwimGossip> {
  static constexpr std::string_view kName = "swim_gossip";
  static constexpr bool kDatagram = true;
  MemberUpdates updates;
  static void fields(auto& self, auto& field) { field("updates", self.updates); }
};

/// One half of a full exchange (push/pull). A member without an entry is alive at incarnation 0.
struct SwimExchange : RecordOf<SwimExchange> {
  static constexpr std::string_view kName = "swim_exchange";
  bool reply = false;
  bool join = false;  ///< A member that has restarted has begun the exchange. Its request holds only its own entry.
  MemberUpdates updates;
  static void fields(auto& self, auto& field) {
    field("reply", self.reply);
    field("join", self.join);
    field("updates", self.updates);
  }
};

/// The updates in a message of SWIM; nullptr for any other record.
inline const MemberUpdates* swim_updates(const Record& message) {
  const MemberUpdates* found = nullptr;
  dispatch<SwimPing, SwimAck, SwimGossip, SwimPingRequest, SwimNack, SwimExchange, SwimFallbackPing, SwimFallbackAck>(
      message, [&](const auto& known) { found = &known.updates; });
  return found;
}

/// From `swim_layer` to the protocol inside it, as a message from the agent itself. It never crosses the network.
struct MembershipNotice : RecordOf<MembershipNotice> {
  static constexpr std::string_view kName = "membership_notice";
  AgentId member = kNobody;
  std::string state;  ///< It is `alive`, `suspect` or `dead`.
  static void fields(auto& self, auto& field) {
    field("member", self.member);
    field("state", self.state);
  }
};

}  // namespace conclave
