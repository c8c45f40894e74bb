#include "protocols/programs/launch_hint.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace conclave {

namespace {

/// The first line of a script without `#!` and the newline. Empty if the file is not a script.
std::string interpreter_line(const std::string& file) {
  constexpr std::size_t kLineBytesMax = 256;  // the kernel reads no more
  if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored)) return {};

  std::string start(kLineBytesMax, '\0');
  std::ifstream stream(file, std::ios::binary);
  start.resize(static_cast<std::size_t>(stream.read(start.data(), kLineBytesMax).gcount()));
  return start.starts_with("#!") ? start.substr(2, start.find('\n') - 2) : std::string();
}

}  // namespace

std::string launch_hint(const std::vector<std::string>& command) {
  std::error_code ignored;
  const std::string line = interpreter_line(command.front());
  if (line.ends_with('\r')) return "; its `#!` line has a Windows line ending (CRLF): convert the file to LF";
  if (std::string interpreter;
      std::istringstream(line) >> interpreter && !std::filesystem::exists(interpreter, ignored))
    return fmt::format("; the interpreter `{}` in its `#!` line does not exist", interpreter);

  for (std::size_t i = 1; i < command.size(); i++)
    if (const std::filesystem::path file = command[i];
        file.is_relative() && std::filesystem::is_regular_file(file, ignored))
      return fmt::format(
          "; the argument `{}` is a relative path, but the program runs in its own empty folder: use an absolute path",
          command[i]);
  return {};
}

}  // namespace conclave
