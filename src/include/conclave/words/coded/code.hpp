// The model of an erasure code with a Merkle commitment. It has the sizes of a Reed-Solomon code and its one property:
// any k distinct fragments of a slice restore that slice. No field arithmetic is done. Instead, each fragment names
// the data that it was cut from, and decoding gives garbage unless all its fragments name the same.
//
// A real code would spend most of a run's time on bytes that nobody reads, because payloads are mostly filler. A wrong
// decoder still gives a wrong result in this model, so no checker has to read the layer's state.
//
// One root covers all slices, so an origin cannot combine slices of different payloads, and a receiver verifies one
// signature. The proofs therefore grow with the logarithm of the number of slices. A root for each slice, as in Rotor,
// would need a second commitment to the order of the slices.
#pragma once

#include <cstdint>
#include <span>

#include "core/digest.hpp"
#include "core/record.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

/// How a payload is cut. Fragment i of slice s has the position s × `fragments` + i.
struct CodedLayout {
  std::uint64_t payload_bytes = 0;
  std::uint32_t slices = 1;
  std::uint32_t fragments = 1;  ///< m, of each slice
  std::uint32_t needed = 1;     ///< k, of each slice

  std::uint32_t positions() const { return slices * fragments; }
  std::uint32_t slice_of(std::uint32_t position) const { return position / fragments; }
  /// The bytes of one fragment, with its Merkle proof.
  std::uint32_t fragment_bytes() const;
};

/// A fragment as its holder has it.
struct FragmentData {
  std::uint32_t position = 0;
  std::uint64_t source = 0;  ///< identifies the data that it was cut from
};

struct DecodedPayload {
  Digest digest;
  RecordPtr body;  ///< null if the bytes are garbage
};

/// All fragments of one broadcast, as its origin has committed to them.
class Codeword {
 public:
  /// `digest` identifies the bytes of `body`.
  Codeword(const GossipId& id, const CodedLayout& layout, RecordPtr body, const Digest& digest);

  /// Returns a copy with other data in every second fragment, so that the fragments are no codeword.
  Codeword spoiled() const;

  const GossipId& id() const { return id_; }
  const CodedLayout& layout() const { return layout_; }
  const DecodedPayload& payload() const { return payload_; }
  const Digest& root() const { return root_; }
  FragmentData fragment(std::uint32_t position) const;

  /// Returns the payload, if each slice has k distinct fragments and all were cut from it. Otherwise it returns garbage
  /// that depends on the fragments.
  DecodedPayload decode(std::span<const FragmentData> fragments) const;

 private:
  GossipId id_;
  CodedLayout layout_;
  DecodedPayload payload_;
  Digest root_;
  std::uint64_t source_;
  bool spoiled_ = false;
};

/// The Merkle root of the fragments that a correct encoder makes of this payload.
Digest root_of_encoding(const GossipId& id, const Digest& payload);

}  // namespace conclave
