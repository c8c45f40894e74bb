// Moved: protocols/hierarchy/member/pulse.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/pulse.hpp"
