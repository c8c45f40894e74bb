// Moved: protocols/hierarchy/member/peer_clock.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/peer_clock.hpp"
