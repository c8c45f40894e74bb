// Moved: protocols/delivery/total/sequencer_recovery.hpp. Kept for what was written against the released headers.
#pragma once

#include "protocols/delivery/total/sequencer_recovery.hpp"
