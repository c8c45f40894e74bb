// Holds the times of one replica's reconnections, and tells the replica of each when it has come. It is no Layer, so
// the depths of the stack and the batches of votes are those of a replica without a cut.
#pragma once

#include <memory>
#include <vector>

#include "core/protocol.hpp"

namespace conclave {

/// Returns the protocol itself unless it is a ReconnectionListener. `times` are ascending true times.
std::unique_ptr<Protocol> with_reconnections(std::unique_ptr<Protocol> protocol, std::vector<Time> times);

}  // namespace conclave
