// The thread that decides the system calls which the kernel holds, for this process and all its descendants.
#pragma once

namespace conclave {

/// Loads the filter and starts the thread. Has no effect if the kernel lacks the notifications of seccomp (Linux 5.7),
/// or if another program already receives those of this process.
void start_supervisor();

}  // namespace conclave
