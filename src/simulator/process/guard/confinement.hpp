// A restriction of the whole process, for one that only repeats the run of a stored folder.
//
// Python code in a repetition gets a PermissionError if it writes outside an application's own folders or the temporary
// folder, or if the user's modules start a program or use the network. Opening a SQLite file counts as writing, unless
// its URI has `mode=ro`. This restriction makes the kernel refuse the connections and writes of compiled code too.
#pragma once

#include <filesystem>

namespace conclave {

/// From now on, the calling thread and its descendants can change files only below `folder` (Landlock, from Linux 5.19
/// on), and can neither connect, listen nor send a datagram (seccomp). Each part is left out if the kernel lacks it.
void confine_process(const std::filesystem::path& folder);

}  // namespace conclave
