// The checks that a scenario with `python` may list, beside kExceptionCheck (scenario/python/python_files.hpp).
#pragma once

#include <string_view>

namespace conclave {

/// Fails if Python code causes a warning. Those are mistakes that no fault excuses, so a strict search adds it.
inline constexpr std::string_view kPythonWarningCheck = "no_python_warnings";
/// The option of that check, and of kMistakeCheck, which lists the kinds that `expect.warnings` accepts.
inline constexpr const char* kExceptedKindsOption = "except";
/// Fails if the `main` of a live agent has not returned by the end of the run.
inline constexpr std::string_view kMainCheck = "main_returns";
/// Fails if an application does not end the run in its `expected_final_state`.
inline constexpr std::string_view kApplicationStateCheck = "application_states";

/// The kind of the note that run/judge/application_warnings.hpp can turn into a warning.
inline constexpr std::string_view kLoggedConnectionError = "logged_connection_error";

}  // namespace conclave
