// CBBA's places and speed, as a part of the scenario's geography.
#pragma once

#include <cmath>
#include <optional>

#include "core/groups/geography.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

inline Point2 to_point(Place place) {
  return {static_cast<double>(place.x) / kOne, static_cast<double>(place.y) / kOne};
}
inline Place to_place(Point2 point) {
  return {std::llround(point.x * kOne), std::llround(point.y * kOne)};
}

/// This is CBBA's OwnPlaces. With `travel`, the members' `x` and `y` stand for `places.at`, and `crossing` for
/// `places.speed`.
void add_cbba_places(const Value& resolved, const Value& written, std::optional<GroupPlaces>& places,
                     Diagnostics& diagnostics);

}  // namespace conclave
