// An auction survives lost messages by its deadlines, so all its tasks can complete, and yet take far longer.
#pragma once

#include <optional>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Returns a note if the network lost many messages that no layer retransmits, and most tasks were slow. The losses are
/// counted for the whole run, so a run with other work gets no note.
std::optional<Advisory> lossy_auction_note(const RunEvidence& evidence, const NetworkEstimate& estimate);

}  // namespace conclave
