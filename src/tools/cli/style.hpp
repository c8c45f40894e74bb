// Colour on terminals that want it, plain text elsewhere.
#pragma once

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "tools/cli/terminal.hpp"

namespace conclave {

/// True for a terminal, unless NO_COLOR (see no-color.org) or a dumb terminal forbids it.
inline bool colour_allowed(std::FILE* stream) {
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string_view(value ? value : "");
  };
  return variable("NO_COLOR").empty() && variable("TERM") != "dumb" && isatty(fileno(stream)) == 1;
}

/// Marks text for the eye; leaves it as it is without colour.
class Style {
 public:
  explicit Style(bool colour) : colour_(colour) {}
  std::string bold(std::string_view text) const { return with(ColourMark::bold, text); }
  std::string dim(std::string_view text) const { return with(ColourMark::dim, text); }
  std::string red(std::string_view text) const { return with(ColourMark::red, text); }
  std::string green(std::string_view text) const { return with(ColourMark::green, text); }

 private:
  std::string with(ColourMark mark, std::string_view text) const {
    if (!colour_) return std::string(text);
    return static_cast<char>(mark) + std::string(text) + static_cast<char>(ColourMark::reset);
  }
  bool colour_;
};

}  // namespace conclave
