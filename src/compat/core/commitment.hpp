// Moved: words/consensus/commitment.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/consensus/commitment.hpp"
