// The value with which a liveness verdict says that the end of the run came too early for it.
#pragma once

#include <string_view>

namespace conclave {

/// A checker gives this value to a verdict that holds, if an agent's work may never be served. It names that agent.
inline constexpr std::string_view kStarvedOwner = "starved";

}  // namespace conclave
