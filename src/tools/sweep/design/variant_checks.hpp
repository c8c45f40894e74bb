// Finds the mistakes that would make designs equal although their settings differ.
#pragma once

#include "core/diagnostics.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

void check_variants(const Sweep& sweep, Diagnostics& diagnostics);

}  // namespace conclave
