// Moved: words/hierarchy/job_events.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/hierarchy/job_events.hpp"
