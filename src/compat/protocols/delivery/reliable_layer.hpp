// Moved: protocols/delivery/reliable/reliable_layer.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/reliable/reliable_layer.hpp"
