// The block of Mysticeti. It is a proposal, a vote and a certificate at once, and the only signed message.
//
// All validators share each block, with its digest and its structural check.
#pragma once

#include <algorithm>
#include <bit>
#include <compare>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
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
  bool operator==(const MysticetiRef&) const = default;
  /// Every search ends at an equal digest, which is much faster to recognise than to order.
  [[gnu::always_inline]] std::strong_ordering operator<=>(const MysticetiRef& other) const {
    if (round != other.round) return round <=> other.round;
    if (author != other.author) return author <=> other.author;
    return digest == other.digest ? std::strong_ordering::equal : digest <=> other.digest;
  }
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("author", self.author);
    field("digest", self.digest);
  }
};

inline constexpr std::uint64_t kMysticetiRefBytes = 44;
/// The approximate size of a block without its parents and requests.
inline constexpr std::uint64_t kMysticetiBlockOverheadBytes = 100;

/// Identifies a block within its round. The result is never 0, and two blocks share it with a probability of 2^-63.
std::uint64_t mysticeti_ref_hash(const MysticetiRef& ref);

/// Every validator walks over a block's parents several times. This form lets a walk skip 64 authors at once, and keeps
/// small what it reads of the others.
struct MysticetiParentIndex {
  /// The parents of one round have the indices from `begin` to before `end`.
  struct Round {
    std::uint64_t number = 0;
    std::size_t begin = 0;
    std::size_t end = 0;
    VoteSet authors{};
  };

  /// The rounds that have parents, in ascending order.
  std::vector<Round> rounds;
  /// Both lists have an entry for each parent.
  std::vector<std::uint32_t> authors;
  std::vector<std::uint64_t> hashes;

  /// Returns the first index of the author's parents in this round, and the index after their last.
  std::pair<std::size_t, std::size_t> range_of(const Round& round, std::uint32_t author) const {
    const auto [first, last] = std::equal_range(authors.data() + round.begin, authors.data() + round.end, author);
    return {first - authors.data(), last - authors.data()};
  }
};

/// Calls `visit(rank)` in ascending order for the members of `all` that are not in `skipped` or are in `unskippable`.
template <class Visit>
void each_unskipped(const VoteSet& all, const VoteSet& skipped, const VoteSet& unskippable, const Visit& visit) {
  for (std::size_t at = 0; at < all.words().size(); at++) {
    const auto word_of = [at](const VoteSet& set) { return at < set.words().size() ? set.words()[at] : 0; };
    for (std::uint64_t left = word_of(all) & (~word_of(skipped) | word_of(unskippable)); left != 0; left &= left - 1)
      visit(static_cast<std::uint32_t>(64 * at + std::countr_zero(left)));
  }
}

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
  /// Returns the block's parents of the previous round by one author. Requires a round above 1.
  std::span<const MysticetiRef> previous_parents_by(std::uint32_t of_author) const;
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
