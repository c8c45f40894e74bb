// A block of Mysticeti without the operations of its requests. A validator that has installed a snapshot needs the DAG
// of the last `gc_depth` rounds, but not the operations that the snapshot has executed.
//
// The model takes digests and signatures to cover an operation through its hash, so that a header can be verified.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/optional_part.hpp"
#include "protocols/consensus/mysticeti/block.hpp"

namespace conclave {

struct MysticetiRequestHeader {
  AgentId client = kNobody;
  std::uint64_t number = 0;
  std::uint32_t operation_bytes = 0;
  Filler operation_hash;
  std::optional<Digest> subject;
  std::optional<std::uint32_t> transactions{};
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("number", self.number);
    field("operation_bytes", self.operation_bytes);
    field("operation_hash", self.operation_hash);
    field("subject", self.subject);
    optional_part(field, "transactions", self.transactions);
    field("client_signature", self.signature);
  }
};

struct MysticetiHeader {
  std::uint64_t round = 0;
  std::uint32_t author = 0;
  std::uint64_t slot = 0;
  std::vector<MysticetiRef> parents;
  std::vector<MysticetiRequestHeader> requests;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("author", self.author);
    field("slot", self.slot);
    field("parents", self.parents);
    field("requests", self.requests);
    field("author_signature", self.signature);
  }

  static MysticetiHeader of(const MysticetiBlock& block);
  /// The approximate size of the block's header on the wire.
  static std::uint64_t bytes_of(const MysticetiBlock& block);
  /// A block with the digest and the signature of the original, which is marked as `header_only` if it has requests.
  MysticetiBlockPtr block() const;
};

}  // namespace conclave
