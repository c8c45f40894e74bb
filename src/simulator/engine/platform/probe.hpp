// SimGrid answers a broken platform file by aborting the process. So a file is first tried in a child process, and what
// SimGrid says there becomes an error message here. The file is therefore loaded twice, which takes 1 to 4 ms for the
// shipped ones.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace conclave {

/// Runs `attempt` in a child, and returns what SimGrid warned of there. Throws PlatformError with the reason if it
/// throws, aborts or crashes.
std::vector<std::string> probe_in_child(const std::function<void()>& attempt);

/// Runs `attempt` in this process, and returns true if it has neither thrown a std::exception nor written to standard
/// error. If SimGrid aborts, the process ends without a core dump.
bool succeeds_silently(const std::function<void()>& attempt);

}  // namespace conclave
