// Moved: host/disk_log.hpp. Kept for what was written against the released headers.
#pragma once

#include "host/disk_log.hpp"
