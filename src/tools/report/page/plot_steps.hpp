// Divides a run into the steps of its rate plots. A periodic load would beat against steps of an arbitrary length, so
// each step holds a whole number of its cycles.
#pragma once

#include <cstdint>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// The ascending borders of about `wanted` steps, from the first offer to `until` or a little later. Requires an offer.
std::vector<Time> plot_step_borders(std::vector<Time> offers, Time until, std::int64_t wanted);

}  // namespace conclave
