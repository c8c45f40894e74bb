// Ends the errors about unknown names and missing keys with an example of the section concerned.
#pragma once

#include "simulator/scenario/schema/remedies.hpp"

namespace conclave {

/// Appends to each such error's hint the example that is most like the mistaken part of the document. Errors that have
/// the same example show it only once. `top_level` has the keys of a scenario or of a sweep.
Diagnostics with_example_inputs(const Diagnostics& found, const Value& document, const ParamTable& top_level,
                                const TrialLoad& load);

}  // namespace conclave
