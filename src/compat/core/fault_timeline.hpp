// Moved: observe/fault_timeline.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/fault_timeline.hpp"
