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
  using Slot = std::pair<std::uint64_t, std::uint64_t>;  ///< The sequence number and the view.
  struct Values {
    Digest proposed;                                     ///< The first proposed value.
    std::map<std::string, Digest, std::less<>> voted{};  ///< The first vote of an honest replica in each phase.
    /// The first certificate of an honest replica in each phase.
    std::map<std::string, Digest, std::less<>> certified{};
    std::set<AgentId> late_voters{};  ///< The replicas that have voted for the rival, and not seen a certificate since.
  };

  void on_fault(AgentId replica, const FaultInjected& fault);
  void on_proposed(AgentId leader, const Proposed& proposed);
  void on_honest_vote(AgentId replica, const Voted& voted);
  void on_honest_certificate(AgentId replica, const Certified& certified);

  const Roster& roster_;
  std::set<AgentId> attackers_;              ///< The replicas that have started a second instance or equivocated.
  std::set<AgentId> leaders_;                ///< The faulty replicas that have proposed.
  std::string behaviour_;                    ///< The behaviour of the latest attacker.
  std::map<Slot, Values> slots_;             ///< The latest slots of those leaders.
  std::map<std::uint64_t, Digest> decided_;  ///< The first honest decision of each recent sequence number.
  /// A late vote counts unless its replica then adopts the certificate, as it does where replicas forward them.
  std::uint64_t late_votes_ = 0;
  bool has_twins_ = false;      ///< An attacker has started a twin, which has no effect unless it leads.
  bool has_proposals_ = false;  ///< A protocol without leaders has no proposals.
  bool has_votes_ = false;      ///< The protocol reports its votes.
  bool proposals_differ_ = false;
  bool has_rivals_ = false;  ///< Honest replicas have voted for both values, or one has proof of both.
  bool has_rival_quorums_ = false;
  bool has_forked_ = false;
};

}  // namespace conclave
