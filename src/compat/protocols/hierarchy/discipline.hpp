// Moved: protocols/hierarchy/member/discipline.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/discipline.hpp"
