// Moved: protocols/hierarchy/team/exchange.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/team/exchange.hpp"
