// The commit from which this program was built.
#pragma once

#include <string_view>

namespace conclave {

/// Returns the commit's full hash. It is empty if the sources came neither from a clone nor from `git archive`.
std::string_view build_commit();

}  // namespace conclave
