#include "tools/cli/terminal.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "tools/cli/line_wrapping.hpp"
#include "tools/cli/style.hpp"

namespace conclave {

namespace {

std::size_t columns_of_file(int file) {
  winsize size{};
  return ::ioctl(file, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

class EscapedStream {
 public:
  explicit EscapedStream(std::FILE* plain)
      : file_(fileno(plain)), colour_(colour_allowed(plain)), wraps_(::isatty(file_) == 1) {}

  /// Leaves the stream as it is if there is no memory for another one.
  void replace(std::FILE*& stream, int buffering) {
    const auto write = [](void* self, const char* bytes, std::size_t size) {
      return static_cast<EscapedStream*>(self)->take({bytes, size}) ? static_cast<ssize_t>(size) : 0;
    };
    std::FILE* escaped = fopencookie(this, "w", {.read = nullptr, .write = write, .seek = nullptr, .close = nullptr});
    if (!escaped) return;
    escaped->_fileno = file_;  // Python opens its own streams on what fileno() returns
    static_cast<void>(std::setvbuf(escaped, nullptr, buffering, BUFSIZ));
    stream = escaped;
  }

  /// Writes what is left of an unfinished line, and wraps no later one.
  void stop_wrapping() {
    wraps_ = false;
    pass_on(std::exchange(unfinished_, {}));
  }

 private:
  /// The first byte of the C1 control characters, U+0080 to U+009F, and of some printable ones.
  static constexpr unsigned char kC1Lead = 0xc2;

  void append(unsigned char byte, std::string& out) {
    constexpr std::array kColours{"\033[0m", "\033[1m", "\033[2m", "\033[31m", "\033[32m"};
    const unsigned char before = std::exchange(held_, 0);
    const bool c1 = before == kC1Lead && byte >= 0x80 && byte < 0xa0;
    if (before == '\r') out += byte == '\n' ? "\r" : "\\u000d";
    if (before == kC1Lead && !c1) out += static_cast<char>(before);

    const auto colour = static_cast<std::size_t>(byte - static_cast<int>(ColourMark::reset));
    if (byte == '\r' || byte == kC1Lead) {
      held_ = byte;
    } else if (c1 || byte == 0x7f || (byte < 0x20 && byte != '\n' && byte != '\t')) {
      out += fmt::format("\\u{:04x}", static_cast<unsigned>(byte));
    } else if (colour_ && colour < kColours.size()) {
      out += kColours[colour];
    } else {
      out += static_cast<char>(byte);
    }
  }

  bool take(std::string_view text) {
    if (!wraps_) return pass_on(text);

    // The buffer of the standard output can end within a line. The standard error has none, and shows questions.
    std::string lines = std::exchange(unfinished_, {}).append(text);
    if (file_ == STDOUT_FILENO) {
      const std::size_t end = lines.rfind('\n') + 1;
      unfinished_ = lines.substr(end);
      lines.resize(end);
    }
    return pass_on(wrapped_to_columns(lines, columns_of_file(file_)));
  }

  bool pass_on(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    for (const char byte : text) append(static_cast<unsigned char>(byte), out);

    for (std::string_view rest = out; !rest.empty();) {
      const ssize_t written = ::write(file_, rest.data(), rest.size());
      if (written < 0 && errno != EINTR) return false;
      if (written > 0) rest.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
  }

  int file_;
  bool colour_;
  bool wraps_;
  std::string unfinished_;
  unsigned char held_ = 0;  ///< a byte whose meaning depends on the next one
};

/// The streams are never destroyed, because the C library flushes them after all static objects.
EscapedStream* filtered_output = nullptr;
EscapedStream* filtered_errors = nullptr;

}  // namespace

void filter_standard_streams() {
  filtered_output = new EscapedStream(stdout);
  filtered_errors = new EscapedStream(stderr);
  filtered_output->replace(stdout, ::isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF);
  filtered_errors->replace(stderr, _IONBF);

  static_cast<void>(std::atexit(keep_lines_of_standard_output));
  static_cast<void>(std::at_quick_exit(keep_lines_of_standard_output));
}

void keep_lines_of_standard_output() {
  if (filtered_output) filtered_output->stop_wrapping();
}

std::size_t terminal_columns(std::FILE* stream) {
  return columns_of_file(fileno(stream));
}

std::size_t console_columns(std::size_t most) {
  const std::size_t columns = terminal_columns(stdout);
  return columns == 0 ? most : std::min(columns, most);
}

}  // namespace conclave
