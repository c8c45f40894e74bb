// Moved: words/auction/events.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/events.hpp"
