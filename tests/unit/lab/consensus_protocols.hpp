// The consensus protocols that serve clients, from the catalog.
#pragma once

#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "core/component.hpp"

namespace conclave::lab {

/// Those whose traits satisfy `selects`. Throws if there are none, so that no loop over them passes by being empty.
inline std::vector<std::string> consensus_protocols(bool (*selects)(const ReplicaTraits&) = nullptr) {
  std::vector<std::string> names;
  for (const ComponentInfo& each : all_components()) {
    const ReplicaTraits& replica = each.traits.replica;
    const bool serves = replica.quorum != QuorumRule::undeclared && replica.executes_requests;
    if (each.kind == ProtocolKind::kName && serves && (!selects || selects(replica))) names.emplace_back(each.name);
  }
  if (names.empty()) throw std::logic_error("no consensus protocol has the requested traits");
  return names;
}

inline bool tolerates_byzantine(const ReplicaTraits& replica) {
  return replica.quorum != QuorumRule::majority;
}

inline bool has_one_proposer(const ReplicaTraits& replica) {
  return !replica.every_replica_proposes;
}

/// Each Byzantine fault-tolerant protocol with timers that suit the lab's network. Throws if one has no entry.
inline std::vector<std::string> byzantine_protocols_with_short_timers() {
  const std::map<std::string, std::string> timers{{"hotstuff", "timeout=50ms, timeout_max=2s"},
                                                  {"mysticeti", "timeout=50ms, resend=50ms"},
                                                  {"pbft", "view_timeout=200ms, resend=50ms, checkpoint=4, window=8"},
                                                  {"simplex", "timeout=50ms, timeout_max=2s"},
                                                  {"tendermint", "timeout=50ms, timeout_step=20ms, gossip=50ms"}};
  std::vector<std::string> protocols = consensus_protocols(tolerates_byzantine);
  for (std::string& protocol : protocols) protocol += "{" + timers.at(protocol) + "}";
  return protocols;
}

}  // namespace conclave::lab
