// Moved: words/consensus/data_context.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/consensus/data_context.hpp"
