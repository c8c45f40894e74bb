// Moved: observe/maelstrom/set_history.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/maelstrom/set_history.hpp"
