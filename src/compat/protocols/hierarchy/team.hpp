// Moved: protocols/hierarchy/team/team.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/team/team.hpp"
