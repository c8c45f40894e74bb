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
    Digest digest;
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
  std::size_t position(std::span<const Vertex> vertices, const MysticetiRef& ref) const {
    return equivocators_.contains(ref.author) ? search(vertices, ref) : ref.author;
  }
  bool has_equivocated(std::uint32_t author) const { return equivocators_.contains(author); }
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
  /// Every new block visits this part of nearly all vertices of the previous round, so it is kept small and apart.
  struct ParentMark {
    /// A hash of the vertex's digest, or 0 without a block.
    std::uint64_t digest_hash = 0;
    std::uint64_t first_child_round = std::numeric_limits<std::uint64_t>::max();
  };
  struct Round {
    std::vector<Vertex> vertices;
    std::vector<ParentMark> marks;  ///< There is one for each vertex.
    WeightedVotes authors;
    VoteSet with_next_child{};  ///< The authors of the blocks that have a child in the next round.
    VoteSet ordered{};          ///< The authors of the blocks that are ordered.
  };
  /// Returns the block's position, or the size of `vertices` if it is not among them.
  std::size_t search(std::span<const Vertex> vertices, const MysticetiRef& ref) const;
  Vertex& stored(const MysticetiRef& ref) {
    std::vector<Vertex>& vertices = rounds_[ref.round - discarded_ - 1].vertices;
    return vertices[position(vertices, ref)];
  }
  /// Calls `visit(ref, round, position)` for each parent above collected(). Of the previous round, it skips the authors
  /// in `settled`, unless they have equivocated. Requires that no parent is missing.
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
