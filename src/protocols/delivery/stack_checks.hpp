// Rejects stacks in which `durable` or `after_dead_letter` could not keep its promise, and reports options that are
// set at the wrong end.
#pragma once

#include "core/component.hpp"
#include "words/delivery/policies.hpp"

namespace conclave {

/// Checks the stack of a reliable layer whose options, as `written`, have `durable: true`.
void check_durable_stack(const Deployment& deployment, const Value& written, Diagnostics& diagnostics);

/// Checks the stack of an ordering layer that has this value of `after_dead_letter`.
void check_dead_letter_policy(AfterDeadLetter policy, const Deployment& deployment, const Value& written,
                              Diagnostics& diagnostics);

/// These two functions need the workloads, which are known only when options are derived.
void note_unused_dead_letter_policy(AfterDeadLetter policy, const Deployment& deployment, Derivation& derivation);
void note_unused_receiver_options(const Deployment& deployment, Derivation& derivation);

}  // namespace conclave
