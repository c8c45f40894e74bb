// Moved: observe/delivery/traffic_offers.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/delivery/traffic_offers.hpp"
