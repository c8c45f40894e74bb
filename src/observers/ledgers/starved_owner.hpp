// The values with which a liveness verdict says that the end of the run came too early for it.
#pragma once

#include <string_view>

namespace conclave {

/// A checker gives this value to a verdict that holds, if an agent's work may never be served. It names that agent.
inline constexpr std::string_view kStarvedOwner = "starved";
/// The run gives this value to a verdict that it has made untested for open work. It is the number of undecided cases.
inline constexpr std::string_view kUnjudgedWork = "unjudged";

}  // namespace conclave
