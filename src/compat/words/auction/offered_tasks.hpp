// Moved: observe/auction/offered_tasks.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/auction/offered_tasks.hpp"
