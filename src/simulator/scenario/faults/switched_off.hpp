// A probability, delay or length of zero switches a fault off, so that a sweep can begin with a run without it.
//
// A fault with several amounts is off only if none is left. A link fault that is off changes neither the random numbers
// of the others nor the length of the run.
#pragma once

#include "core/component.hpp"
#include "core/value.hpp"

namespace conclave {

/// True if the options meet the fault's condition `off_if`, or if the common option `probability` is zero.
bool is_switched_off(const BehaviourCatalog::Chosen& behaviour);
/// True if the options meet the rule's condition `off_if`.
bool is_switched_off(const LinkCatalog::Chosen& rule);

/// True for an entry of `faults` or `outages`, as it is written, whose `lasts` is zero.
bool has_zero_length(const Value& entry);

}  // namespace conclave
