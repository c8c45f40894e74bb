// Moved: observe/consensus/request_ledger.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/consensus/request_ledger.hpp"
