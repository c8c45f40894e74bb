// Moved: protocols/hierarchy/member/send_queue.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/send_queue.hpp"
