// Moved: host/agent_clock.hpp. Kept for what was written against the released headers.
#pragma once

#include "host/agent_clock.hpp"
