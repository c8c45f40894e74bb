// Moved: words/delivery/messages.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/delivery/messages.hpp"
