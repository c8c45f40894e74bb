// The kinds of warnings that fail a run without any option, unless `expect.warnings` lists them.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/advisory.hpp"

namespace conclave {

/// The check that reports these warnings. A run has it only if it fails.
inline constexpr std::string_view kMistakeCheck = "no_mistakes";

/// A warning about a fault has this value if the fault could have acted. It names the reason why it has not, and the
/// warning then fails nothing.
inline constexpr std::string_view kSparedBy = "spared_by";

enum class WarningEffect : std::uint8_t {
  none,
  untested,  ///< the run has not tested what its scenario states
  mistake,   ///< the user's code has a mistake, which a search treats like any violation
};

WarningEffect effect_of_warning_kind(std::string_view kind);
WarningEffect effect_of_warning(const Advisory& warning);

}  // namespace conclave
