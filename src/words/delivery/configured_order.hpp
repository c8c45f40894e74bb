// What the stack of a group says about the order in which it delivers. Copies of layers count like their originals.
#pragma once

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "core/variants.hpp"

namespace conclave {

/// Whether a receiver buffers a message until it has the messages of other senders that precede it.
inline bool waits_for_other_senders(const NetworkEstimate& estimate, const Group& group) {
  return version_options(estimate, group.name, "causal") != nullptr;
}

}  // namespace conclave
