// Moved: words/hierarchy/events.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/hierarchy/events.hpp"
