// Moved: protocols/delivery/total/atomic_log.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/total/atomic_log.hpp"
