// Moved: words/auction/best_assignment.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/best_assignment.hpp"
