// The events of the layer `coded`. The outcome takes bytes from the engine's `sent` events.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "words/gossip/messages.hpp"

namespace conclave {

/// The agent has encoded a broadcast and signed its root.
struct CodedDispersed : RecordOf<CodedDispersed> {
  static constexpr std::string_view kName = "coded_dispersed";
  GossipId id;
  Digest root;
  Digest payload;
  std::string kind;  ///< The kind of the broadcast message.
  std::uint64_t payload_bytes = 0;
  std::uint32_t slices = 0;
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("root", self.root);
    field("payload", self.payload);
    field("kind", self.kind);
    field("payload_bytes", self.payload_bytes);
    field("slices", self.slices);
  }
};

/// The agent has decoded a payload and passed it to its protocol.
struct CodedDelivered : RecordOf<CodedDelivered> {
  static constexpr std::string_view kName = "coded_delivered";
  GossipId id;
  Digest root;
  Digest payload;
  bool repaired = false;  ///< it used a fragment that it had requested
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("root", self.root);
    field("payload", self.payload);
    field("repaired", self.repaired);
  }
};

/// The agent has decoded a payload whose encoding does not have the signed root.
struct CodedRejected : RecordOf<CodedRejected> {
  static constexpr std::string_view kName = "coded_rejected";
  GossipId id;
  Digest root;
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("root", self.root);
  }
};

/// The agent had no use for the fragments of a message, or for some of them.
struct CodedDiscarded : RecordOf<CodedDiscarded> {
  static constexpr std::string_view kName = "coded_discarded";
  static constexpr std::string_view kSurplus = "surplus";  ///< their slice had enough, or the agent had them
  static constexpr std::string_view kInvalid = "invalid";  ///< a proof, the signature or the sender was wrong
  static constexpr std::string_view kStale = "stale";      ///< the broadcast has left the buffer
  std::string reason;
  std::uint32_t fragments = 0;
  static void fields(auto& self, auto& field) {
    field("reason", self.reason);
    field("fragments", self.fragments);
  }
};

/// The agent has reached a limit while it still lacked fragments of a broadcast.
struct CodedLimitReached : RecordOf<CodedLimitReached> {
  static constexpr std::string_view kName = "coded_limit_reached";
  GossipId id;
  std::string limit;  ///< the name of the option
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("limit", self.limit);
  }
};

}  // namespace conclave
