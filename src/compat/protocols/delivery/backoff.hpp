// Moved: core/backoff.hpp. Kept for what was written against the released headers.
#pragma once

#include "core/backoff.hpp"
