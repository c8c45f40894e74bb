#include "simulator/process/child.hpp"

#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <exception>
#include <string_view>

#include "core/child_lifetime.hpp"

namespace conclave {

namespace {

constexpr int kFailed = 3;

}  // namespace

void write_all(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(file, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;  // nobody listens: the parent is gone
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

bool read_all(int file, void* to, std::size_t bytes) {
  for (std::size_t done = 0; done < bytes;) {
    const ssize_t got = ::read(file, static_cast<char*>(to) + done, bytes - done);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    done += static_cast<std::size_t>(got);
  }
  return true;
}

void belong_to(pid_t parent) {
  die_with_parent(parent);
  ::setpgid(0, 0);  // Ctrl-C reaches only the parent, which decides about this process.
}

void be_child(const std::function<std::string()>& job, pid_t parent, int output, int errors) {
  belong_to(parent);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) std::signal(signal, SIG_DFL);
  ::dup2(errors, STDOUT_FILENO);
  ::dup2(errors, STDERR_FILENO);

  try {
    write_all(output, job());
    ::_exit(0);
  } catch (const std::exception& error) {
    write_all(output, error.what());
  } catch (...) {
    write_all(output, "an unknown exception");
  }
  ::_exit(kFailed);
}

}  // namespace conclave
