// Moved: words/delivery/copy_book.hpp. Kept for what was written against the released headers.
#pragma once

#include "words/delivery/copy_book.hpp"
