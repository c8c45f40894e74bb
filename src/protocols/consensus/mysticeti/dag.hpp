// The blocks that a validator has accepted. A block is accepted after all its parents, except collected ones.
//
//   rounds:  1 … discarded()  |  … collected()            |  … highest()
//            gone                kept for lagging peers      can still be ordered
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <span>
#include <vector>

#include "core/quorum.hpp"
#include "protocols/consensus/mysticeti/block.hpp"

namespace conclave {

class MysticetiDag {
 public:
  struct Vertex {
    /// The block, or null while its author has none in this round.
    MysticetiBlockPtr block;
    /// The position of the block in the order of acceptance, from 1.
    std::uint64_t arrival = 0;
    /// The slot after which all requests of the block are executed, or the maximum while that is unknown.
    std::uint64_t executed_in = std::numeric_limits<std::uint64_t>::max();
    bool ordered = false;
  };

  explicit MysticetiDag(const Stake& stake) : stake_(stake), latest_(stake.members()) {}

  std::uint64_t discarded() const { return discarded_; }
  std::uint64_t collected() const { return collected_; }
  /// The highest round with a block; at least collected().
  std::uint64_t highest() const { return discarded_ + rounds_.size(); }
  /// The highest round in which the author has had a block.
  std::uint64_t latest(std::uint32_t author) const { return latest_[author]; }
  std::uint64_t arrivals() const { return arrivals_; }
  /// True if authors with a quorum of the stake have a block in this round. It holds for round 0.
  bool has_quorum(std::uint64_t round) const;
  /// True if a block with requests is neither ordered nor collected.
  bool has_unordered_requests() const { return unordered_with_requests_ > 0; }

  /// The first block of each author, by rank, and then the further blocks of equivocating authors. Empty for a round
  /// that is not stored. It is valid until the DAG changes, as are all pointers to vertices.
  std::span<const Vertex> round(std::uint64_t number) const;
  /// The blocks of one round and author.
  std::vector<MysticetiBlockPtr> versions(std::uint64_t number, std::uint32_t author) const;
  /// Returns the block's vertex, or nullptr if it is not stored. Requires an author of the group.
  const Vertex* find(const MysticetiRef& ref) const;
  /// The position of a block in its round(), which never changes. Requires that it is stored.
  std::size_t position(const MysticetiRef& ref) const {
    return equivocators_.contains(ref.author) ? search(kept(ref.round), ref.author, mysticeti_ref_hash(ref))
                                              : ref.author;
  }
  /// The same for the parent with this index, which is of the round `number`.
  std::size_t position(std::uint64_t number, const MysticetiParentIndex& parents, std::size_t at) const {
    const std::uint32_t author = parents.authors[at];
    return equivocators_.contains(author) ? search(kept(number), author, parents.hashes[at]) : author;
  }
  const VoteSet& equivocators() const { return equivocators_; }
  /// The index of the first parent from `from` on that is neither stored nor collected, or the number of parents.
  std::size_t first_missing(const MysticetiBlock& block, std::size_t from = 0) const;
  /// The positions of the blocks of a round that `from` descends from. Requires a round above collected().
  std::vector<std::size_t> ancestors_in(std::uint64_t number, const MysticetiBlock& from) const;
  /// The blocks above collected(), in the order of their acceptance.
  std::vector<MysticetiBlockPtr> uncollected_blocks() const;

  /// Requires a new block above collected() without missing parents.
  void add(const MysticetiBlockPtr& block);
  /// The parents for the validator's own block of round `number`: the previous round, and the blocks above round
  /// `floor` that no other parent descends from. Requires a higher round in each call.
  std::vector<MysticetiRef> take_parents(std::uint64_t number, std::uint64_t floor);
  /// Marks a stored block above collected() as ordered. Returns it, or nullptr if it was marked before.
  const Vertex* mark_ordered(const MysticetiRef& ref);
  /// Marks the parents above collected() of a stored block as ordered, and appends those that were not marked before.
  void mark_parents_ordered(const MysticetiBlock& block, std::vector<MysticetiBlockPtr>& marked);
  /// Notes that all requests of a stored block are executed after this slot.
  void mark_executed(const MysticetiRef& ref, std::uint64_t slot);
  /// Gives up the rounds up to this one. Returns their blocks with requests that were never ordered.
  std::vector<MysticetiBlockPtr> collect(std::uint64_t through);
  /// Frees the rounds up to this one. Requires that they are collected.
  void discard(std::uint64_t through);

 private:
  /// Each list has an entry for each vertex. They are apart because every new block reads nearly all hashes of a round.
  struct Round {
    std::vector<Vertex> vertices;
    std::vector<std::uint64_t> hashes;  ///< The block's mysticeti_ref_hash(), or 0 without a block.
    std::vector<std::uint64_t> first_child_rounds;
    WeightedVotes authors{};
    VoteSet with_next_child{};  ///< The authors of the blocks that have a child in the next round.
    VoteSet ordered{};          ///< The authors of the blocks that are ordered.

    void resize(std::size_t size) {
      // Only equivocators make a round grow, and doubling would waste almost half of the DAG's memory.
      if (size > vertices.capacity()) vertices.reserve(size + size / 16);
      vertices.resize(size);
      hashes.resize(size);
      first_child_rounds.resize(size, std::numeric_limits<std::uint64_t>::max());
    }
  };
  static constexpr std::size_t kAbsent = std::numeric_limits<std::size_t>::max();

  /// Requires a round that is stored.
  const Round& kept(std::uint64_t number) const { return rounds_[number - discarded_ - 1]; }
  Round& kept(std::uint64_t number) { return rounds_[number - discarded_ - 1]; }
  /// Returns the position of the author's block with this hash, or kAbsent.
  std::size_t search(const Round& round, std::uint32_t author, std::uint64_t hash) const;
  const Vertex* mark_ordered(Round& round, std::uint32_t author, std::size_t position);
  /// Calls `visit(number, author, position)` for each parent above collected(). It skips the authors in the `settled`
  /// of each round, unless they have equivocated. Requires that no parent is missing.
  template <class Visit>
  void each_parent(const MysticetiBlock& block, VoteSet Round::*settled, const Visit& visit);

  Stake stake_;
  /// The authors that have had several blocks in a round. Any other author's block is found without its digest.
  VoteSet equivocators_;
  /// The rounds that are kept. The first is `discarded_` + 1.
  std::deque<Round> rounds_;
  std::vector<std::uint64_t> latest_;
  std::uint64_t discarded_ = 0;
  std::uint64_t collected_ = 0;
  /// All blocks up to this round have been taken as parents, or have a child.
  std::uint64_t covered_ = 0;
  std::uint64_t arrivals_ = 0;
  std::uint64_t unordered_with_requests_ = 0;
};

}  // namespace conclave
