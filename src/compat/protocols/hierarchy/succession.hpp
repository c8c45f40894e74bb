// Moved: protocols/hierarchy/member/succession.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/succession.hpp"
