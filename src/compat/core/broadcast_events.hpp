// Moved: words/consensus/broadcast_events.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/consensus/broadcast_events.hpp"
