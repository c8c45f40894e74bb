// Restrictions that cannot be lifted: of a process that only repeats the run of a stored folder, and of applications
// with compiled packages on a system without the supervisor (call_guard.hpp).
//
// Python code in a repetition gets a PermissionError if it writes outside an application's own folders or the temporary
// folder, or if the user's modules start a program or use the network. Opening a SQLite file counts as writing, unless
// its URI has `mode=ro`. This restriction makes the kernel refuse the connections and writes of compiled code too.
#pragma once

#include <filesystem>
#include <functional>

namespace conclave {

/// From now on, the calling thread and its descendants can change files only below `folder` and /dev/shm (Landlock,
/// from Linux 5.19 on), and can neither connect, listen nor send a datagram (seccomp). Each part is left out if the
/// kernel lacks it.
void confine_process(const std::filesystem::path& folder);

/// Whether confine_thread() protects the content of every file (Landlock, from Linux 6.2 on).
bool can_confine_thread();
/// Restricts only the files, and returns false if that has failed. Further calls have no effect. The thread can still
/// write in the scratch folders beside `folder`, and the main thread below the latest of spare_from_confinement().
bool confine_thread(const std::filesystem::path& folder);
void spare_from_confinement(const std::filesystem::path& results);
/// Does the work with the rights that the main thread of this process had before confine_thread(), and rethrows its
/// exception.
void run_unconfined(const std::function<void()>& work);

}  // namespace conclave
