// Moved: protocols/hierarchy/root/ledger.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/root/ledger.hpp"
