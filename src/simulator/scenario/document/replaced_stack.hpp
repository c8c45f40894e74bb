// The options of components that leave a group's stack, through `--set`, a sweep or a file that includes another.
//
// Options that describe the application (core/options/application_options.hpp) move to the new protocol in two steps.
// A later edit can change that protocol or its options, and a protocol in Python is unknown until its file is loaded.
#pragma once

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

/// Removes the options of the components that leave the stack, and sets those of the application aside in the group.
/// Options that an override has set stay, so that the loader reports them. The stacks must not be parts of the group.
void remove_replaced_options(Value& group, const Value& old_stack, const Value& new_stack);

/// Gives the options that were set aside to each group's protocol, unless it states its own. Warns of each option that
/// the protocol lacks. Requires that the document's Python files are loaded.
void restore_application_options(Value& document, Diagnostics& diagnostics);

}  // namespace conclave
