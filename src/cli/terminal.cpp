#include "cli/terminal.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

#include "cli/style.hpp"

namespace conclave {

namespace {

class EscapedStream {
 public:
  explicit EscapedStream(std::FILE* plain) : file_(fileno(plain)), colour_(colour_allowed(plain)) {}

  /// Leaves the stream as it is if there is no memory for another one.
  void replace(std::FILE*& stream, int buffering) {
    const auto write = [](void* self, const char* bytes, std::size_t size) {
      return static_cast<EscapedStream*>(self)->pass_on({bytes, size}) ? static_cast<ssize_t>(size) : 0;
    };
    std::FILE* escaped = fopencookie(this, "w", {.read = nullptr, .write = write, .seek = nullptr, .close = nullptr});
    if (!escaped) return;
    escaped->_fileno = file_;  // Python opens its own streams on what fileno() returns
    static_cast<void>(std::setvbuf(escaped, nullptr, buffering, BUFSIZ));
    stream = escaped;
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
  unsigned char held_ = 0;  ///< a byte whose meaning depends on the next one
};

}  // namespace

void escape_control_characters() {
  static EscapedStream output(stdout), errors(stderr);
  output.replace(stdout, ::isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF);
  errors.replace(stderr, _IONBF);
}

}  // namespace conclave
