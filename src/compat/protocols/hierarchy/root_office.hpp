// Moved: protocols/hierarchy/root/root_office.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/hierarchy/root/root_office.hpp"
