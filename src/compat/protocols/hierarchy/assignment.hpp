// Moved: protocols/hierarchy/root/assignment.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/root/assignment.hpp"
