// The metric catalogue in Markdown, which docs/reference/options/results.md holds.
#pragma once

#include <string>

namespace conclave {

/// The kinds of work, the common keys and the keys of each built-in outcome, without a title.
std::string results_reference();

}  // namespace conclave
