// Moved: scenario/overlay_generators.hpp. Kept for what was written against the released headers.
#pragma once

#include "scenario/overlay_generators.hpp"
