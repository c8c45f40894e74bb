// Moved: host/disk_section.hpp. Kept for what was written against the released headers.
#pragma once

#include "host/disk_section.hpp"
