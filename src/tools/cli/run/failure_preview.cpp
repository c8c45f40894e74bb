#include "tools/cli/run/failure_preview.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/process/child.hpp"
#include "tools/cli/line_wrapping.hpp"
#include "tools/cli/style.hpp"

namespace conclave {

namespace {

/// Lines that have scrolled out of the window cannot be erased.
constexpr std::size_t kPreviewedChecksMax = 8;

std::string preview_text(const Report& report, const Style& style) {
  const std::vector<CheckVerdict> failures = verdict_of(report).failures();
  constexpr std::size_t kMarkColumns = 4;
  const std::size_t columns = terminal_columns(stderr), room = columns - std::min(columns, kMarkColumns);
  std::string text;
  for (std::size_t i = 0; i < std::min(failures.size(), kPreviewedChecksMax); i++) {
    const CheckVerdict& check = failures[i];
    const std::string shown = check.shown();
    const std::string line = fmt::format("{}  {}", check.name, shown.substr(0, shown.find('\n')));
    text +=
        fmt::format("  {} {}\n", style.red(check.state == CheckState::vacuous ? "?" : "✘"), cut_to_columns(line, room));
  }
  if (failures.size() > kPreviewedChecksMax)
    text += fmt::format("  and {} more\n", failures.size() - kPreviewedChecksMax);
  return text + style.dim("  testing which faults the failure needs; Ctrl-C skips this") + "\n";
}

bool has_dumb_terminal() {
  const char* name = std::getenv("TERM");
  return name && std::string_view(name) == "dumb";
}

}  // namespace

void FailurePreview::show(const Report& report) {
  if (::isatty(STDERR_FILENO) != 1) return;
  const std::string text =
      wrapped_to_columns(preview_text(report, Style(colour_allowed(stderr))), terminal_columns(stderr));
  const bool is_erasable = !has_dumb_terminal();

  // Without wrapping, each line takes one row. The control sequences bypass `stderr`, which would escape them.
  if (is_erasable) write_all(STDERR_FILENO, "\x1b[?7l");
  static_cast<void>(std::fwrite(text.data(), 1, text.size(), stderr));
  if (!is_erasable) return;
  write_all(STDERR_FILENO, "\x1b[?7h");
  erasable_lines_ = static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

void FailurePreview::clear() {
  if (erasable_lines_ > 0) write_all(STDERR_FILENO, fmt::format("\r\x1b[{}A\x1b[J", std::exchange(erasable_lines_, 0)));
}

}  // namespace conclave
