#include "tools/cli/progress.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <string_view>

#include "tools/cli/line_wrapping.hpp"
#include "tools/cli/terminal.hpp"

namespace conclave {

namespace {

/// Bypasses `stderr`, which escapes control characters.
void erase_line() {
  constexpr std::string_view kErase = "\r\x1b[K";
  static_cast<void>(!::write(STDERR_FILENO, kErase.data(), kErase.size()));
}

}  // namespace

Progress::Progress(Clock::duration patience)
    : terminal_(isatty(STDERR_FILENO) == 1), started_(Clock::now()), next_(started_ + patience) {}

void Progress::show(const std::function<std::string()>& text) {
  if (!terminal_) return;
  const Clock::time_point now = Clock::now();
  if (now < next_) return;
  next_ = now + std::chrono::milliseconds(200);
  shown_ = true;
  erase_line();
  fmt::print(stderr, "{}", cut_to_columns("  " + text(), terminal_columns(stderr)));
  std::fflush(stderr);
}

void Progress::clear() {
  if (!shown_) return;
  shown_ = false;
  erase_line();
}

}  // namespace conclave
