// Moved: observe/membership/model.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/membership/model.hpp"
