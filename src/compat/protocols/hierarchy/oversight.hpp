// Moved: protocols/hierarchy/member/oversight.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/oversight.hpp"
