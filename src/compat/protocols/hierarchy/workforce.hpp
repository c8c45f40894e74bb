// Moved: protocols/hierarchy/team/workforce.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/team/workforce.hpp"
