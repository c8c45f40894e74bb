// Moved: host/clock_layer.hpp. Kept for what was written against the released headers.
#pragma once

#include "host/clock_layer.hpp"
