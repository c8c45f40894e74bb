// The messages of the layer `coded`. Their fields have the sizes that real fragments have on the wire. The payload
// itself is attached beside the fields, so it adds no bytes, and a message that was rebuilt from bytes lacks it.
//
// A behaviour that alters fields is placed inside the layer (the traits `alters_fields` and `opaque`), because outside
// it could only invalidate proofs.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/crypto.hpp"
#include "words/coded/code.hpp"

namespace conclave {

/// The origin's commitment to all fragments of one broadcast.
struct CodedRoot : RecordOf<CodedRoot> {
  static constexpr std::string_view kName = "coded_root";
  GossipId id;
  std::uint64_t payload_bytes = 0;
  Digest root;
  Signature signature;                       ///< `id.origin` has made it.
  std::shared_ptr<const Codeword> codeword;  ///< not a field
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("payload_bytes", self.payload_bytes);
    field("root", self.root);
    field("signature", self.signature);
  }
};
using CodedRootPtr = std::shared_ptr<const CodedRoot>;

CodedRootPtr sign_root(Codeword codeword, Crypto& crypto);

struct WireFragment {
  std::uint32_t position = 0;
  Filler data;  ///< with its Merkle proof
  static void fields(auto& self, auto& field) {
    field("position", self.position);
    field("data", self.data);
  }
};

/// The content of the three kinds of messages that carry fragments.
struct CodedFragments {
  /// The encoded size of a message without fragments, and what each fragment adds to its own bytes.
  static constexpr std::uint64_t kHeaderBytes = 136, kFragmentHeaderBytes = 8;

  CodedRootPtr header;
  std::vector<WireFragment> fragments;
  RecordPtr body;           ///< not a field: the payload, by which faults select the message
  std::uint64_t proof = 0;  ///< not a field: stands for the Merkle proofs
  static void fields(auto& self, auto& field) {
    field("header", self.header);
    field("fragments", self.fragments);
  }

  /// Requires a root that sign_root() has made.
  void fill(const CodedRootPtr& root, std::span<const std::uint32_t> positions);
  /// Verifies the Merkle proofs, which fail if the root or a fragment was altered. The signature is not verified.
  bool proofs_hold() const;
};

/// The first hop: from the origin to a relay.
struct CodedDispersal : RecordOf<CodedDispersal>, CodedFragments {
  static constexpr std::string_view kName = "coded_dispersal";
};
/// The second hop: from a relay to the other members.
struct CodedRelay : RecordOf<CodedRelay>, CodedFragments {
  static constexpr std::string_view kName = "coded_relay";
};
/// The answer to a CodedRequest.
struct CodedRepair : RecordOf<CodedRepair>, CodedFragments {
  static constexpr std::string_view kName = "coded_repair";
};

/// Returns null if the message is of another kind.
const CodedFragments* fragments_in(const Record& message);

template <class Kind>
RecordPtr fragment_message(const CodedRootPtr& root, std::span<const std::uint32_t> positions) {
  Kind message;
  message.fill(root, positions);
  return share(std::move(message));
}

/// Asks for as many further fragments as each slice needs.
struct CodedRequest : RecordOf<CodedRequest> {
  static constexpr std::string_view kName = "coded_request";
  GossipId id;
  Digest root;
  std::vector<std::uint64_t> held;  ///< one bit for each position
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("root", self.root);
    field("held", self.held);
  }
};

}  // namespace conclave
