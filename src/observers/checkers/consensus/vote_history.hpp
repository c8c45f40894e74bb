// The proposals, votes and certificates of the replicas within the SafetyScope. The checkers of an instance share one
// history through a WorkView.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/checker.hpp"
#include "core/containers/packed_table.hpp"
#include "core/faults/fault_events.hpp"
#include "core/quorum.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "observers/ledgers/group_table.hpp"
#include "observers/ledgers/number_set.hpp"
#include "observers/ledgers/packed_place.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class VoteHistory final : public Observer {
 public:
  /// How a vote relates to those that its replica remembers for the same phase, view and slot.
  enum class Novelty : std::uint8_t { first, repeated, conflicting };
  /// A voter that a certificate names, and whose vote was not observed. Its rank can lie beyond the group.
  struct UnseenVote {
    AgentRange group;
    std::string phase;
    std::uint64_t view, slot;
    ShortDigest value;
    std::uint32_t rank;
    EventPlace certified_at;  ///< The first certificate that names the voter.
  };

  explicit VoteHistory(const RunFacts& facts) : roster_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Proposed, Voted, Certified, FaultInjected>(kind);
  }
  void observe(const Event& event) override;

  Novelty latest_vote() const { return latest_vote_; }
  /// The replicas that have proposed the value for the slot, or voted for it in any phase and view.
  VoteSet supporters(AgentRange group, std::uint64_t slot, const ShortDigest& value) const;
  /// The first unseen vote that `counts`, in the order of its fields. It leaves out members beyond the SafetyScope.
  std::optional<UnseenVote> first_unseen_vote(const std::function<bool(const UnseenVote&)>& counts) const;

 private:
  /// A value in one phase, view and slot.
  struct Statement {
    std::uint64_t view;
    ShortDigest value;
    std::uint64_t number;  ///< The statement's number within its phase.
    PackedPlace certified_at{EventPlace()};
  };
  /// The voters of a statement among 64 consecutive ranks.
  struct VoterWord {
    std::uint64_t cast = 0;
    std::uint64_t named = 0;  ///< The voters that any certificate names.
  };
  struct Phase {
    PackedTable<Statement> first;  ///< The first statement of each slot. Most slots have no other.
    /// The other statements, by slot and view.
    std::multimap<std::pair<std::uint64_t, std::uint64_t>, Statement> later;
    PackedTable<VoterWord> voters;            ///< The key is word_key().
    std::map<AgentId, NumberSet> remembered;  ///< The statements of each replica since it last lost its state.

    /// Returns the statement, and adds it if it is new. The reference is valid until the next call.
    Statement& statement(std::uint64_t slot, std::uint64_t view, const Digest& digest);
  };
  struct GroupVotes {
    Phase proposals;
    std::map<std::string, Phase> phases;
    /// A cache of `phases`, indexed by the length of the name.
    std::array<std::pair<const std::string, Phase>*, 8> recent{};

    Phase& phase(const std::string& name);
  };

  /// A statement has a bit for each member, and one more for all voters beyond the group.
  static std::uint64_t word_key(AgentRange group, const Statement& statement, std::uint32_t rank) {
    return statement.number * (group.count / 64 + 1) + rank / 64;
  }
  /// Returns false if the replica remembers this vote already.
  static bool cast(Phase& phase, AgentRange group, const Statement& statement, AgentId replica);
  static bool remembers(const Phase& phase, AgentRange group, const Statement& statement, AgentId replica);
  void on_voted(AgentId replica, const Voted& voted);
  void on_certified(const Event& event, const Certified& certified);

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  GroupTable<GroupVotes> groups_{roster_};
  Novelty latest_vote_ = Novelty::first;
};

}  // namespace conclave
