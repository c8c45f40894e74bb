// Moved: observe/offer_schedule.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/offer_schedule.hpp"
