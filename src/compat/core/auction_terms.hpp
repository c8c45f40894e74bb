// Moved: words/auction/terms.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/terms.hpp"
