// Moved: words/auction/best_bundles.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/best_bundles.hpp"
