// Moved: words/consensus/events.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/consensus/events.hpp"
