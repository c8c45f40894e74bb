#include "simulator/engine/platform/probe.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <string>

#include "core/child_lifetime.hpp"
#include "simulator/engine/platform/platform.hpp"

namespace conclave {

namespace {

constexpr int kRefused = 2;
/// What SimGrid says at most; a backtrace may follow.
constexpr std::size_t kTextMax = 1 << 16;

[[noreturn]] void attempt_and_exit(const std::function<void()>& attempt, int out) {
  rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  dup2(out, STDERR_FILENO);
  try {
    attempt();
  } catch (const std::exception& error) {
    const std::string text = error.what();
    static_cast<void>(!write(out, text.data(), text.size()));
    _exit(kRefused);
  }
  _exit(EXIT_SUCCESS);
}

std::string read_all(int in) {
  std::string text;
  char buffer[4096];
  for (ssize_t got; (got = read(in, buffer, sizeof buffer)) > 0;)
    if (text.size() < kTextMax) text.append(buffer, static_cast<std::size_t>(got));
  return text;
}

/// The sentence in SimGrid's log: the first critical line, without its `[time] [category/LEVEL]`, or else the first
/// line.
std::string reason_in(const std::string& text) {
  std::string first, critical;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string line = text.substr(at, end - at);
    at = end + 1;
    if (line.empty()) continue;
    if (first.empty()) first = line;
    const std::size_t level = line.find("/CRITICAL] ");
    if (critical.empty() && level != std::string::npos) critical = line.substr(level + sizeof("/CRITICAL] ") - 1);
  }
  return critical.empty() ? first : critical;
}

/// Takes SimGrid's warnings out of what was said: each once, and of many the first.
std::vector<std::string> take_warnings(std::string& text) {
  constexpr std::size_t kShown = 3;
  constexpr std::string_view kMark = "/WARNING] ";
  std::vector<std::string> warnings;
  std::string rest;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t mark = line.find(kMark);
    if (mark == std::string::npos) {
      rest += line + '\n';
      continue;
    }
    std::string warning = "SimGrid says: " + line.substr(mark + kMark.size());
    if (std::find(warnings.begin(), warnings.end(), warning) == warnings.end()) warnings.push_back(std::move(warning));
  }
  if (!rest.empty() && !text.ends_with('\n')) rest.pop_back();
  text = std::move(rest);
  if (warnings.size() > kShown) {
    const std::size_t more = warnings.size() - kShown;
    warnings.resize(kShown);
    warnings.push_back(fmt::format("SimGrid says {} more things like these", more));
  }
  return warnings;
}

/// While it exists, standard error goes to a file in memory, and a crash leaves no core dump.
class CapturedErrors {
 public:
  CapturedErrors() {
    getrlimit(RLIMIT_CORE, &core_limit_);
    const rlimit no_core{0, core_limit_.rlim_max};
    setrlimit(RLIMIT_CORE, &no_core);
    is_captured_ = memory_ >= 0 && original_ >= 0 && dup2(memory_, STDERR_FILENO) >= 0;
  }
  ~CapturedErrors() {
    if (is_captured_) dup2(original_, STDERR_FILENO);
    for (const int file : {memory_, original_})
      if (file >= 0) close(file);
    setrlimit(RLIMIT_CORE, &core_limit_);
  }
  CapturedErrors(const CapturedErrors&) = delete;
  CapturedErrors& operator=(const CapturedErrors&) = delete;

  /// False also if nothing could be captured.
  bool is_empty() const { return is_captured_ && lseek(memory_, 0, SEEK_END) == 0; }

 private:
  const int memory_ = memfd_create("errors", MFD_CLOEXEC);
  const int original_ = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
  bool is_captured_ = false;
  rlimit core_limit_{};
};

}  // namespace

bool succeeds_silently(const std::function<void()>& attempt) try {
  const CapturedErrors errors;
  attempt();
  return errors.is_empty();
} catch (const std::exception&) {
  return false;
}

std::vector<std::string> probe_in_child(const std::function<void()>& attempt) {
  int ends[2];
  if (pipe(ends) != 0) throw PlatformError("cannot make a pipe to try the platform file in a child process");
  const pid_t parent = getpid(), child = fork();
  if (child < 0) throw PlatformError("cannot start a child process to try the platform file in");
  if (child == 0) {
    die_with_parent(parent);
    close(ends[0]);
    attempt_and_exit(attempt, ends[1]);
  }
  close(ends[1]);
  std::string text = read_all(ends[0]);
  close(ends[0]);
  int status = 0;
  waitpid(child, &status, 0);
  std::vector<std::string> warnings = take_warnings(text);
  if (WIFEXITED(status) && WEXITSTATUS(status) == EXIT_SUCCESS) return warnings;
  if (WIFEXITED(status) && WEXITSTATUS(status) == kRefused) throw PlatformError(text);
  if (WIFSIGNALED(status) && WTERMSIG(status) == SIGSEGV)
    throw PlatformError(
        "SimGrid crashes on it, as it does if a zone with Dijkstra's routing has a host without a route");
  const std::string reason = reason_in(text);
  throw PlatformError(reason.empty() ? "SimGrid cannot load it" : fmt::format("SimGrid cannot load it: {}", reason));
}

}  // namespace conclave
