// Moved: protocols/hierarchy/root/prediction.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/root/prediction.hpp"
