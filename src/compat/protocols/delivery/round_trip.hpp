// Moved: protocols/delivery/reliable/round_trip.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/reliable/round_trip.hpp"
