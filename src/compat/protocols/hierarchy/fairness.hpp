// Moved: protocols/hierarchy/member/fairness.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/member/fairness.hpp"
