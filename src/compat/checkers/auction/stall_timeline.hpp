// Moved: observe/stall_timeline.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/stall_timeline.hpp"
