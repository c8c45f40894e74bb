// Rejects stacks in which `durable` or `after_dead_letter` could not keep its promise.
#pragma once

#include "core/component.hpp"
#include "words/delivery/policies.hpp"

namespace conclave {

/// For a reliable layer whose options, as `written`, have `durable: true`.
void check_durable_stack(const Deployment& deployment, const Value& written, Diagnostics& diagnostics);

/// For an ordering layer with this option.
void check_dead_letter_policy(AfterDeadLetter policy, const Deployment& deployment, const Value& written,
                              Diagnostics& diagnostics);

}  // namespace conclave
