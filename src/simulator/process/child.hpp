// The child's side of a job that runs in a forked process.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>

namespace conclave {

/// Makes this process die with its parent, and moves it to its own process group so that Ctrl-C does not reach it.
void belong_to(pid_t parent);

/// Writes the whole text, but stops silently on an error, such as a closed pipe.
void write_all(int file, std::string_view text);

/// Reads exactly `bytes` bytes. Returns false on an error, or if the file ends first.
bool read_all(int file, void* to, std::size_t bytes);

/// Runs the job, writes its result or the text of its exception to `output`, and exits. Standard output and standard
/// error go to `errors`. The process dies with `parent`.
[[noreturn]] void be_child(const std::function<std::string()>& job, pid_t parent, int output, int errors);

}  // namespace conclave
