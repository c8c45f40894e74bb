// Moved: observe/maelstrom/final_reads.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/maelstrom/final_reads.hpp"
