// Moved: protocols/hierarchy/root/organisation.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/root/organisation.hpp"
