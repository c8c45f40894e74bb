// The block of Mysticeti. It is a proposal, a vote and a certificate at once, and the only signed message.
//
// All validators share each block, with its digest and its structural check.
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/containers/memo.hpp"
#include "core/stake.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "words/consensus/evidence.hpp"

namespace conclave {

/// Names a block. Validators are given by their rank in the group.
struct MysticetiRef {
  std::uint64_t round = 0;
  std::uint32_t author = 0;
  Digest digest;
  auto operator<=>(const MysticetiRef&) const = default;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("author", self.author);
    field("digest", self.digest);
  }
};

inline constexpr std::uint64_t kMysticetiRefBytes = 44;
/// The approximate size of a block without its parents and requests.
inline constexpr std::uint64_t kMysticetiBlockOverheadBytes = 100;

/// The result is never 0. Two digests have the same one with a probability of 2^-63.
std::uint64_t mysticeti_digest_hash(const Digest& digest);

/// Every validator walks over a block's parents several times, so this form keeps what those walks read small.
struct MysticetiParentIndex {
  /// Both lists have an entry for each parent.
  std::vector<std::uint32_t> authors;
  std::vector<std::uint64_t> digest_hashes;
  /// The number of parents that precede those of the previous round.
  std::size_t older = 0;
};

struct MysticetiBlock : RecordOf<MysticetiBlock> {
  static constexpr std::string_view kName = "mysticeti_block";
  /// Rounds count from 1. The blocks of round 1 have no parents.
  std::uint64_t round = 0;
  std::uint32_t author = 0;
  /// The first slot that the author leads in this round, or 0 if it leads none.
  std::uint64_t slot = 0;
  /// The parents are sorted by round, then author. Those of one round and author are in the order of their arrival.
  std::vector<MysticetiRef> parents;
  std::vector<ClientRequestPtr> requests;
  Signature signature;
  /// The memos cache what follows from the fields, and are not encoded.
  Memo<Digest> digest_memo{};
  Memo<bool> well_formed_memo{};
  Memo<std::shared_ptr<const MysticetiParentIndex>> parent_index_memo{};
  /// True if the holder lacks the operations, and may send or store only the header (header.hpp). It is not encoded.
  bool header_only = false;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("author", self.author);
    field("slot", self.slot);
    field("parents", self.parents);
    field("requests", self.requests);
    field("signature", self.signature);
  }
  Meaning meaning() const {
    return slot > 0 ? Meaning{MessageRole::proposal, "block", round, slot} : Meaning{MessageRole::vote, "block", round};
  }

  MysticetiRef ref() const;
  /// True if the parents are in order, are of earlier rounds and include a quorum of the previous round, and if no
  /// request is null. `stake` must be that of the signer's group. The functions below require a well-formed block.
  bool well_formed(const Stake& stake) const;
  std::shared_ptr<const MysticetiParentIndex> parent_index() const;
  /// Returns the block's parents of one round.
  std::span<const MysticetiRef> parents_in(std::uint64_t of_round) const;
  /// Returns the block's parents of one round and author.
  std::span<const MysticetiRef> parents_by(std::uint64_t of_round, std::uint32_t of_author) const;
  /// The block's approximate size on the wire.
  std::uint64_t bytes() const;

  /// True if this agent may have signed one of the block's requests: a client, or its author, but no other validator.
  bool may_carry(AgentId client, AgentRange validators) const {
    return !validators.contains(client) || validators.rank(client) == author;
  }
  Pledge pledge() const { return {"mysticeti block", round, 0, ref().digest}; }
  bool forbidden(AgentId signer, Court& court) const;
};
using MysticetiBlockPtr = std::shared_ptr<const MysticetiBlock>;

}  // namespace conclave
