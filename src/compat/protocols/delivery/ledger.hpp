// Moved: protocols/delivery/reliable/ledger.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/reliable/ledger.hpp"
