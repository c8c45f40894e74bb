// Words of commands that are printed to be typed again.
#pragma once

#include <cerrno>
#include <string>

namespace conclave {

/// What the program is called: `conclave`, or the name of one that has more components.
inline std::string program_name() {
  return program_invocation_short_name;
}

/// A word for a shell.
inline std::string shell_word(const std::string& word) {
  const std::string_view plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=:,./@%";
  if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return word;
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

}  // namespace conclave
