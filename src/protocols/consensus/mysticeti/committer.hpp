// The decision rules of Mysticeti-C. They read the DAG and send nothing. For a slot of round r:
//
//   vote            a block of round r + 1 votes for the first block of the slot among its parents
//   certificate     a block of round r + 2 whose parents include a quorum of votes for one block
//   direct commit   a quorum of validators has made certificates for one block
//   direct skip     a quorum of validators has made blocks of round r + 1 that vote for nothing
//   indirect        the anchor is the first slot from round r + 3 on that is not skipped. Once it is committed, the
//                   slot is committed if the anchor descends from a certificate, and skipped otherwise.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/consensus/mysticeti/dag.hpp"
#include "protocols/consensus/mysticeti/schedule.hpp"

namespace conclave {

class MysticetiCommitter {
 public:
  struct Decision {
    std::uint64_t slot = 0;
    /// The committed block of the leader, or nothing if the slot is skipped.
    std::optional<MysticetiRef> leader;
    bool direct = false;
    /// The validators whose blocks certify the leader's, if the commit is direct.
    VoteSet certifiers{};
  };

  explicit MysticetiCommitter(MysticetiSchedule schedule) : schedule_(std::move(schedule)) {}

  /// The first slot that take_decision() has not returned.
  std::uint64_t next_slot() const { return next_slot_; }
  /// The parents that the block votes for in a slot of the previous round: one at most.
  std::span<const MysticetiRef> votes_of(const MysticetiBlock& block, std::uint64_t slot) const;
  /// The block that this one certifies in a slot two rounds earlier. Requires its parents in the DAG.
  std::optional<Digest> certified_by(const MysticetiDag& dag, const MysticetiBlock& block, std::uint64_t slot) const;
  /// The stake of the votes for the slot's best block.
  std::uint64_t most_votes(std::uint64_t slot) const;

  /// Applies the rules to a block that the DAG has just accepted.
  void count(const MysticetiDag& dag, const MysticetiBlock& block);
  /// The decision on the next slot, if there is one.
  std::optional<Decision> take_decision();
  /// Continues after a slot whose result a snapshot has brought.
  void skip_past(std::uint64_t slot) { next_slot_ = slot + 1; }
  /// Forgets the slots up to this round.
  void collect(std::uint64_t round);

 private:
  /// Blocks of one round, by their position in it, and their authors.
  struct Tally {
    std::vector<std::uint8_t> blocks;
    WeightedVotes authors;
    void add(std::size_t position, std::uint32_t author, const Stake& stake);
    bool contains(std::size_t position) const { return position < blocks.size() && blocks[position]; }
  };
  /// A block of the slot's leader that has a vote.
  struct Candidate {
    MysticetiRef block;
    Tally votes{};
    Tally certificates{};
  };
  struct Slot {
    std::vector<Candidate> candidates;
    WeightedVotes abstainers;
    std::optional<Decision> decision;
  };

  bool certifies(const MysticetiDag& dag, const MysticetiBlock& block, const Candidate& candidate) const;
  void count_vote(const MysticetiBlock& block, std::size_t position, std::uint64_t number);
  void count_certificate(const MysticetiDag& dag, const MysticetiBlock& block, std::size_t position,
                         std::uint64_t number);
  bool decide_directly(std::uint64_t number);
  void decide_indirectly(const MysticetiDag& dag, std::uint64_t number, Slot& slot);
  const MysticetiRef* anchor_of(std::uint64_t number) const;

  MysticetiSchedule schedule_;
  std::map<std::uint64_t, Slot> slots_;
  std::uint64_t next_slot_ = 1;
};

}  // namespace conclave
