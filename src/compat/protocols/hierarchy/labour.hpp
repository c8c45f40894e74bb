// Moved: protocols/hierarchy/member/labour.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/labour.hpp"
