#include "cli/progress.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "core/derived_end.hpp"
#include "core/units.hpp"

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
  fmt::print(stderr, "  {}", text());
  std::fflush(stderr);
}

void Progress::show(Time now, Duration stop_at) {
  show([&] {
    const std::string limit = stop_at == kNoStopAt ? "" : " of at most " + rounded(stop_at);
    return fmt::format("{}{} simulated, {:.3g} simulated s per s", rounded(now.time_since_epoch()), limit,
                       conclave::seconds(now) / seconds());
  });
}

void Progress::clear() {
  if (!shown_) return;
  erase_line();
}

}  // namespace conclave
