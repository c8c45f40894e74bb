// Declares the groups that the clients of consensus can address.

#include "core/groups/addressed_groups.hpp"

namespace conclave {
namespace {

bool is_replica_protocol(const ComponentInfo& protocol) {
  return protocol.traits.replica.quorum != QuorumRule::undeclared && protocol.traits.replica.executes_requests &&
         !protocol.traits.client;
}

const bool registered = declare_address_option({"replicas", "replica", is_replica_protocol});

}  // namespace
}  // namespace conclave
