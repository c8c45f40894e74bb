// The requests that a group's workload becomes, for the estimates of client_load.hpp. With the client's option `bundle`
// they are fewer and larger than the workload's own. With `mempool` they are as few, and small.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/component.hpp"
#include "core/estimates/message_flows.hpp"
#include "core/offers.hpp"
#include "protocols/consensus/execution_load.hpp"

namespace conclave {

/// The members that AgentsEstimate has too mean the same.
struct RequestLoad {
  std::uint64_t payload_bytes = 0;
  std::uint64_t requests = 0;
  Duration every{};
  /// The transactions in a usual request while the rate is highest.
  std::uint64_t transactions = 1;
  /// It is null if the estimate does not know the workload, and borrows from the estimate.
  std::shared_ptr<const OfferedLoad> offered{};
  /// The payload of the largest bundle that the clients of a mempool send to each other; 0 without a mempool.
  std::uint64_t spread_bytes = 0;
};

RequestLoad request_load(const NetworkEstimate& estimate, const Group& group);

/// The time in which a mempool certifies its bundles if all its clients seal one at once.
Duration mempool_latency(const NetworkEstimate& estimate, const Group& clients);

/// The messages of a group that runs `consensus_client`. `options` are those of the protocol.
std::vector<MessageFlow> client_message_flows(const Value* options, const Deployment& deployment);

/// The costs of the replicas' executor, for the largest of the usual requests of their clients.
ExecutionLoad execution_load(const Deployment& deployment, const Group& replicas);

}  // namespace conclave
