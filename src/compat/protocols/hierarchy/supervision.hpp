// Moved: protocols/hierarchy/team/supervision.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/team/supervision.hpp"
