// The longest times for which a message waits behind the flows of a run (message_flows.hpp).
#pragma once

#include <cstdint>

#include "core/estimate.hpp"

namespace conclave {

struct FlowQueues {
  Duration usual{};   ///< The wait at a receiver, on shared links or in a broadcast, if a request is one message.
  Duration bursts{};  ///< The wait behind the bursts of the requests.
  Duration probes{};  ///< The wait at a receiver if each agent that ever sends to it repeats a message.
  Duration shared{};  ///< The wait on shared links alone.
  std::uint64_t payload_bytes = 0;  ///< The largest payload of any flow, which need not come from a workload.
};

/// Requires that the roster has a group.
FlowQueues flow_queues(const Roster& roster, const NetworkEstimate& estimate);

/// The signed message that carries this payload through the layers of a stack.
MessageEstimate enveloped_payload(std::uint64_t payload_bytes);

}  // namespace conclave
