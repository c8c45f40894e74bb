// Moved: words/hierarchy/epoch.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/hierarchy/epoch.hpp"
