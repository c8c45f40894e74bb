// Forgeries: Byzantine agents alter one field of a kind of message, at any depth. This tests what receivers validate.
#pragma once

#include <optional>

#include "explorer/generators.hpp"

namespace conclave {

/// Forges one of the messages of the parent's execution. Returns nothing if no agent that may be Byzantine sent any.
std::optional<Schedule> with_forgery(const GeneratorInput& input);

}  // namespace conclave
