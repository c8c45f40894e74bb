// Moved: observe/maelstrom/operation_faults.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/maelstrom/operation_faults.hpp"
