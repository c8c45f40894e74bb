// Moved: protocols/hierarchy/root/planning.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/root/planning.hpp"
