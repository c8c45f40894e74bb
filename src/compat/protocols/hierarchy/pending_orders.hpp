// Moved: protocols/hierarchy/team/pending_orders.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/team/pending_orders.hpp"
