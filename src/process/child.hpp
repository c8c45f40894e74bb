// What a process does that is there for one job.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>

namespace conclave {

/// From now on this process dies with `parent`, whose child it is, and Ctrl-C does not reach it.
void belong_to(pid_t parent);

/// As far as anybody listens.
void write_all(int file, std::string_view text);

/// False if the file ends before that many bytes.
bool read_all(int file, void* to, std::size_t bytes);

/// Hands over what the job returns, or the text of its exception, and ends. It dies with `parent`, whose child it is.
[[noreturn]] void be_child(const std::function<std::string()>& job, pid_t parent, int output, int errors);

}  // namespace conclave
