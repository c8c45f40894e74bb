// Moved: words/auction/messages.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/messages.hpp"
