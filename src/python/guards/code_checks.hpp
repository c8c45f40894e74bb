// Checks for mistakes of Python code that raise no exception: its warnings, and a `main` that does not return.
#pragma once

namespace conclave::python {

/// Declares the checkers of scenario/python/python_checks.hpp. A user's checker of the same name takes precedence, so
/// call it after those are declared.
void declare_code_checks();
void withdraw_code_checks();

}  // namespace conclave::python
