// Moved: protocols/hierarchy/member/member_options.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/member_options.hpp"
