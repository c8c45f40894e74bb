// Selects the injected faults, and their symptoms, that can have caused some events.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tools/report/explanations/explanation.hpp"

namespace conclave {

/// How closely an event is tied to the events that are explained.
enum class Relevance : std::uint8_t {
  none,      ///< it cannot be a cause
  possible,  ///< it happened in time; shown only if there is nothing closer
  indirect,  ///< it is in their causal past
  direct,    ///< it happened at or between the agents involved
  same_step  ///< in the step that produced one of them, or lost on the way to an agent that sent one
};

/// Returns one step for each kind of fault or symptom, the most relevant first. The list begins with a fault if there
/// is any. `relevance` is indexed by row.
std::vector<ExplanationStep> fault_steps(const CausalTrace& trace, const std::vector<Relevance>& relevance);

}  // namespace conclave
