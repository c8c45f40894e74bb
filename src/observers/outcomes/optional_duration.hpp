// A duration that a run may not have, as JSON.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>

#include "core/time.hpp"

namespace conclave {

[[nodiscard]] inline nlohmann::ordered_json nanoseconds_or_null(std::optional<Duration> duration) {
  return duration ? nlohmann::ordered_json(duration->count()) : nlohmann::ordered_json();
}

}  // namespace conclave
