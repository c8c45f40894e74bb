// Makes the Python objects of messages and events without a call of Python code.
#pragma once

#include <span>

#include "python/cpython/object.hpp"

namespace conclave::python {

/// Like `tuple.__new__(type, values)`. Requires a subclass of tuple.
Object new_record_object(Py type, std::span<const Py> values);

/// Takes the class of a declared kind, or a direct subclass of `BuiltIn`. From now on, its usual calls skip `__new__`
/// and `__init__`, which took 8% of a run with callbacks. It has no effect on a class that defines one of them, nor on
/// subclasses.
void shorten_construction(const Object& type);

}  // namespace conclave::python
