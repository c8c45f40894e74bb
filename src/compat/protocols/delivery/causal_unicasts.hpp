// Moved: protocols/delivery/causal/causal_unicasts.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/causal/causal_unicasts.hpp"
