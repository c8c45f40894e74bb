// Moved: observe/gossip/coverage_ledger.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/gossip/coverage_ledger.hpp"
