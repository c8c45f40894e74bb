// What became of each proposal that a client was offered.
//
// The outcome has a row for each offer, and counts them in `proposals_offered`, `proposals_decided` and
// `proposals_refused`.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/quorum.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/outcomes/consensus/proposed_requests.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/proposing_clients.hpp"

namespace conclave {

class ProposalResults {
 public:
  /// Adds `participants` and `confidence` to a row, for these honest replicas of a group and the members of a slot.
  using AddSupport =
      std::function<void(nlohmann::ordered_json& row, const Group& group, std::uint64_t slot, const VoteSet& replicas)>;

  /// Says why a slot of a group was not decided. The text is empty if it was.
  using RoundFailure = std::function<std::string(const Group& group, std::uint64_t slot)>;

  /// Borrows the account of the requests.
  ProposalResults(const RunFacts& facts, const WorkAccount& requests)
      : roster_(facts.roster), requests_(requests), clients_(facts.roster, facts.estimate), proposed_(facts.roster) {}

  /// False if no client has proposals. The other functions need not be called then.
  bool active() const { return clients_.proposals() > 0; }
  /// Takes emitted and sent events.
  void observe(const Event& event);
  const ProposedRequests& proposed() const { return proposed_; }

  void add_results(nlohmann::ordered_json& out, Time end, const ResultDetail& detail, const AddSupport& support,
                   const RoundFailure& failure) const;
  /// Adds the counts, and the first refusal with its reason.
  void add_figures(SummaryFigures& figures, Time end) const;

 private:
  /// An agent with a number: a client and its request, or the first replica of a group and a slot.
  using Key = std::pair<AgentId, std::uint64_t>;
  using Offenders = std::set<std::pair<AgentId, Offence>>;
  struct Issue {
    Time at;
    Digest digest;
  };
  struct Fate {
    /// The slot and the value in which an honest replica has first executed the proposal.
    std::optional<std::uint64_t> slot{};
    Digest value{};
    /// The client has accepted a refusal.
    bool refused = false;
    /// The reason that the client has accepted, or else that of the first honest replica.
    std::string reason{};
    VoteSet refusers{};
    /// The group's highest decided slot at the latest refusal, which determines its members.
    std::uint64_t refused_after_slot = 0;
    /// The replicas that were accused of an invalid block which held the proposal.
    Offenders proposers{};
  };
  struct Slot {
    std::map<Digest, VoteSet> deciders;
    Offenders accused;
  };
  /// Successive requests of one client that were offered together.
  struct Offer {
    Time at;
    Key first;
    std::uint64_t count;
  };
  struct Counts {
    std::uint64_t offered = 0, decided = 0, refused = 0;
  };

  bool has_proposals(AgentId client) const;
  const Fate& fate_of(const Key& request) const;
  /// Says why a request was not decided.
  std::string reason_of(const Key& request) const;
  void observe_replica(const Event& event);
  void on_accused(AgentRange group, const Accused& accused);
  std::vector<Offer> offers(Time end) const;
  Counts count(const std::vector<Offer>& offered) const;
  void add_failed_round(const Key& request, const Group& group, const RoundFailure& failure,
                        nlohmann::ordered_json& row) const;
  nlohmann::ordered_json row(const Key& request, const AddSupport& support, const RoundFailure& failure) const;

  const Roster& roster_;
  const WorkAccount& requests_;
  const ProposingClients clients_;
  ProposedRequests proposed_;
  std::map<Key, Issue> issued_;
  /// The key is the digest of a request, which a replica can name before its client does if messages take no time.
  std::map<Digest, Fate> fates_;
  std::map<Key, Slot> slots_;
  /// The key is the first replica of a group.
  std::map<AgentId, std::uint64_t> highest_decided_;
};

}  // namespace conclave
