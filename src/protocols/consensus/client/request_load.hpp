// The requests that a group's workload becomes, for the estimates of client_load.hpp. With the client's option `bundle`
// they are fewer and larger than the workload's own.
#pragma once

#include <cstdint>
#include <memory>

#include "core/component.hpp"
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
};

RequestLoad request_load(const NetworkEstimate& estimate, const Group& group);

/// The costs of the replicas' executor, for the largest of the usual requests of their clients.
ExecutionLoad execution_load(const Deployment& deployment, const Group& replicas);

}  // namespace conclave
