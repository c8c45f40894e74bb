// Moved: words/consensus/evidence.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/consensus/evidence.hpp"
