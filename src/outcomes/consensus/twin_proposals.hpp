// Whether an equivocating replica has ever made honest replicas choose between two valid values. If not, the run has
// not tested their quorums. Two proposals alone do not show it, because the second one may be invalid or too late.
// An attack beyond f can also give both values a quorum, and miss the fork only by its timing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/advisory.hpp"
#include "core/event.hpp"
#include "core/faults/fault_events.hpp"
#include "core/roster.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class TwinProposals {
 public:
  /// Borrows the roster.
  explicit TwinProposals(const Roster& roster) : roster_(roster) {}

  /// Takes the `emitted` events of all agents.
  void observe(const Event& event);
  std::optional<Advisory> note() const;

 private:
  using Slot = std::pair<std::uint64_t, std::uint64_t>;  ///< the sequence number and the view
  struct Values {
    Digest proposed;                                         ///< first
    std::map<std::string, Digest, std::less<>> voted{};      ///< by phase: the first vote of an honest replica
    std::map<std::string, Digest, std::less<>> certified{};  ///< likewise the first certificate
    std::set<AgentId> late_voters{};                         ///< for the rival, after that certificate
  };

  void on_fault(AgentId replica, const FaultInjected& fault);
  void on_proposed(AgentId leader, const Proposed& proposed);
  void on_honest_vote(AgentId replica, const Voted& voted);
  void on_honest_certificate(AgentId replica, const Certified& certified);

  const Roster& roster_;
  std::set<AgentId> attackers_;              ///< that have started a second instance or equivocated
  std::set<AgentId> leaders_;                ///< the faulty replicas that have proposed
  std::string behaviour_;                    ///< of the latest attacker
  std::map<Slot, Values> slots_;             ///< the latest ones of those leaders
  std::map<std::uint64_t, Digest> decided_;  ///< the first honest decision of the latest sequence numbers
  /// A late vote counts unless its replica then adopts the certificate, as it does where replicas forward them.
  std::uint64_t late_votes_ = 0;
  bool has_twins_ = false;      ///< they do nothing unless one of them leads
  bool has_proposals_ = false;  ///< a protocol without leaders has none
  bool has_votes_ = false;      ///< the protocol reports them
  bool proposals_differ_ = false;
  bool has_rivals_ = false;  ///< honest replicas have voted for both values, or one has proof of both
  bool has_rival_quorums_ = false;
  bool has_forked_ = false;
};

}  // namespace conclave
