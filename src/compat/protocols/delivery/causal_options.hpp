// Moved: protocols/delivery/causal/causal_options.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/causal/causal_options.hpp"
