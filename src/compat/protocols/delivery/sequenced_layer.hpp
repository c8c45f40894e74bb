// Moved: protocols/delivery/ordered/sequenced_layer.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/ordered/sequenced_layer.hpp"
