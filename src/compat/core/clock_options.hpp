// Moved: host/clock_options.hpp. Kept for what was written against the released headers.
#pragma once

#include "host/clock_options.hpp"
