// How the processes of applications have ended: the check of `expected_final_state`, and the outcome `applications`.
#pragma once

namespace conclave::python {

/// Call it for the active library, if that has the protocol of applications. A user's component with the same name
/// stays.
void declare_application_observers();
void withdraw_application_observers();

}  // namespace conclave::python
