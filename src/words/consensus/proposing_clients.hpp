// What replicas and observers know of the clients from their options. A request carries only the digest of its
// proposal, and its payload stands for the content.
#pragma once

#include <map>
#include <string_view>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "words/consensus/proposal_list.hpp"

namespace conclave {

/// True if the protocol is a client that can have proposals.
bool can_offer_proposals(std::string_view protocol);
/// The proposals among the resolved options of a protocol. The list is empty if it has none.
ProposalList proposals_in(std::string_view protocol, const Value& options);
/// The value of the option that selects the protocol's context. It is null if every request is valid.
const Value* context_in(std::string_view protocol, const Value& options);

class ProposingClients {
 public:
  struct ClientGroup {
    AgentRange agents;
    const Group* replicas = nullptr;
    ProposalList proposals;
    bool accepts_refusals = false;
  };

  /// Borrows the roster. With `replicas`, it knows only the clients of that group.
  ProposingClients(const Roster& roster, const NetworkEstimate& estimate, const Group* replicas = nullptr);

  /// Returns null if the agent is no such client, or does not exist.
  const ClientGroup* find(AgentId client) const;
  /// The total length of the lists of all groups.
  std::size_t proposals() const { return proposals_; }

 private:
  /// The key is the first agent of the group.
  std::map<AgentId, ClientGroup> groups_;
  std::size_t proposals_ = 0;
};

}  // namespace conclave
