// The entries of `expect.warnings`. `KIND` must occur in the run, and `optional KIND` may.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "simulator/scenario/expectations/expect.hpp"

namespace conclave {

inline constexpr std::string_view kOptionalWarning = "optional ";

bool states_warning(const Expect& expect, const std::string& kind);

/// The kinds of all entries, whether they are optional or not.
std::vector<std::string> stated_warning_kinds(const Expect& expect);

/// The entries that all these runs would meet. Each run is the list of its warnings' kinds. Optional entries stay.
std::vector<std::string> warnings_to_state(const Expect& expect, const std::vector<std::vector<std::string>>& runs);

}  // namespace conclave
