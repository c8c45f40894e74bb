// Moved: words/auction/rules.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/rules.hpp"
