// Moved: host/disk_layer.hpp. Kept for what was written against the released headers.
#pragma once

#include "host/disk_layer.hpp"
