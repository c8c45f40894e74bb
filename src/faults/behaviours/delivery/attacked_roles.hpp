// The roles that the attacks on delivery layers need.
#pragma once

#include "core/faults/attacked_roles.hpp"
#include "words/delivery/messages.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

inline bool carries_causal_counts(const Record& message, AgentId, const Value&) {
  return ordering_facts(message).has_causal_counts;
}

inline constexpr AttackedRole kAttackedCausalLayer{"the counts of the layer `causal`", carries_causal_counts};
inline constexpr AttackedRole kAttackedDeliveryLayer{
    "the messages of a reliable or ordering layer",
    is_one_of_kinds<DeliveryEnvelope, DeliveryAck, DeliveryHeld, SequencedEnvelope>};

}  // namespace conclave
