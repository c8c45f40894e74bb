// Moved: observe/link_cuts.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/link_cuts.hpp"
