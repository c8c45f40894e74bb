// Makes the instances of declared kinds, which are named tuples, without a call of Python code.
#pragma once

#include <span>

#include "python/object.hpp"

namespace conclave::python {

/// Like `tuple.__new__(type, values)`. Requires a subclass of tuple.
Object new_record_object(Py type, std::span<const Py> values);

/// From now on, a call of the class with a positional argument for each field skips `__new__` and `__init__`. It has no
/// effect on a class that defines one of them, nor on subclasses.
void shorten_construction(const Object& type);

}  // namespace conclave::python
