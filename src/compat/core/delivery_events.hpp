// Moved: words/delivery/events.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/delivery/events.hpp"
