// Moved: words/delivery/contracts.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/delivery/contracts.hpp"
