// The current term of a Raft replica, with its vote, its role and the leader that it knows in that term. This type
// sends nothing and writes nothing: the replica stores the number and the vote before a message depends on them.
#pragma once

#include <cstdint>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

/// Guarantees the replica's part of Election Safety (section 5.2): it has one vote in each term, and it leads a term
/// only if it has given that vote to itself.
class RaftTerm {
 public:
  enum class Role { follower, pre_candidate, candidate, leader };

  std::uint64_t number() const { return number_; }
  Role role() const { return role_; }
  bool leads() const { return role_ == Role::leader; }
  /// The leader of this term, or kNobody while the replica knows none.
  AgentId leader() const { return leader_; }
  /// The candidate that has this term's vote, or kNobody.
  AgentId voted_for() const { return voted_for_; }
  /// True if the vote is free, or if this candidate has it already.
  bool may_vote_for(AgentId candidate) const { return voted_for_ == kNobody || voted_for_ == candidate; }

  // Following.

  /// Enters a later term as a follower, with a free vote.
  void advance(std::uint64_t number) {
    CONCLAVE_ASSERT(number > number_);
    enter(number, Role::follower, kNobody);
  }
  void vote_for(AgentId candidate) {
    CONCLAVE_ASSERT(voted_for_ == kNobody);
    voted_for_ = candidate;
  }
  /// Becomes a follower in the same term. The vote stays spent.
  void step_down() {
    if (leads()) leader_ = kNobody;
    role_ = Role::follower;
  }
  void note_leader(AgentId leader) {
    CONCLAVE_ASSERT(role_ == Role::follower);
    leader_ = leader;
  }
  void forget_leader() {
    CONCLAVE_ASSERT(!leads());
    leader_ = kNobody;
  }

  // Campaigning.

  /// A pre-vote changes neither the term nor the vote (section 9.6 of the thesis).
  void begin_pre_vote() {
    CONCLAVE_ASSERT(!leads());
    role_ = Role::pre_candidate;
  }
  /// Enters the next term as a candidate that votes for itself.
  void begin_candidacy(AgentId self) {
    CONCLAVE_ASSERT(!leads());
    enter(number_ + 1, Role::candidate, self);
  }
  void lead(AgentId self) {
    CONCLAVE_ASSERT(role_ == Role::candidate && voted_for_ == self);
    role_ = Role::leader;
    leader_ = self;
  }

  /// Takes a record from the disk. It asserts nothing, because a faulty disk can return an older term or vote.
  void restore(std::uint64_t number, AgentId voted_for) { enter(number, Role::follower, voted_for); }

 private:
  void enter(std::uint64_t number, Role role, AgentId voted_for) {
    number_ = number;
    role_ = role;
    voted_for_ = voted_for;
    leader_ = kNobody;
  }

  std::uint64_t number_ = 0;
  Role role_ = Role::follower;
  AgentId voted_for_ = kNobody;
  AgentId leader_ = kNobody;
};

}  // namespace conclave
