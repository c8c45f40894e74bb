// The checks that a scenario with `python` may list, beside kExceptionCheck (scenario/python/python_files.hpp).
#pragma once

#include <string_view>

namespace conclave {

/// Fails if Python code causes a warning. Those are mistakes that no fault excuses, so a strict search adds it.
inline constexpr std::string_view kPythonWarningCheck = "no_python_warnings";
/// Fails if the `main` of a live agent has not returned by the end of the run.
inline constexpr std::string_view kMainCheck = "main_returns";

}  // namespace conclave
