// What the consensus protocols promise, and which groups their clients can address.

#include "core/addressed_groups.hpp"
#include "core/promises.hpp"

namespace conclave {
namespace {

bool is_replica_protocol(const ComponentInfo& protocol) {
  return protocol.traits.replica.quorum != QuorumRule::undeclared && protocol.traits.replica.executes_requests &&
         !protocol.traits.client;
}

const bool registered =
    declare_promises(
        "pbft",
        {.checks = "agreement, validity, integrity, total_order, certificates, belief, durability, accountability"}) &&
    declare_promises(
        "hotstuff",
        {.checks = "agreement, validity, integrity, total_order, certificates, belief, durability, accountability"}) &&
    declare_promises("simplex", {.checks = "agreement, validity, integrity, total_order, certificates, belief, "
                                           "durability, accountability, nullification"}) &&
    declare_promises("tendermint",
                     {.checks = "agreement, validity, integrity, total_order, certificates, belief, durability, "
                                "accountability, configuration if members is given or changes is given",
                      .timers = "timeout_propose, timeout_prevote, timeout_precommit, timeout_commit"}) &&
    declare_promises("mysticeti", {.checks = "agreement, validity, integrity, total_order, certificates, belief, "
                                             "durability, accountability, progress if workload is given",
                                   .timers = "round_delay"}) &&
    declare_promises("raft", {.checks = "agreement, validity, integrity, total_order, certificates, belief, "
                                        "durability, configuration if members is given or changes is given",
                              .timers = "election_spread"}) &&
    declare_promises("bracha", {.checks = "reliable_broadcast"}) &&
    declare_promises("consensus_client", {.checks = "progress"}) &&
    declare_promises("committed", {.checks = "commitment, progress", .timers = "consensus_client.retry"}) &&
    declare_address_option({"replicas", "replica", is_replica_protocol});

}  // namespace
}  // namespace conclave
