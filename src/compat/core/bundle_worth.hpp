// Moved: words/auction/bundle_worth.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/auction/bundle_worth.hpp"
