// What commands can tell the allocator.
#pragma once

namespace conclave {

/// Set when the process is about to exit. Destructors still run, but this thread's blocks no longer return to malloc,
/// which would take 3% of a run with a thousand agents.
inline constinit thread_local bool is_about_to_exit = false;

}  // namespace conclave
