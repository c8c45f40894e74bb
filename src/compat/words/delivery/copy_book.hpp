// Moved: observe/delivery/copy_book.hpp. Kept for what was written against the released headers.
#pragma once

#include "observe/delivery/copy_book.hpp"
