// The variables with which the command was started. Python code can change the environment of the process, so they are
// copied before it runs.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace conclave {

using ShellVariables = std::map<std::string, std::string>;

const ShellVariables& shell_variables();

/// A shorter value is not concealed, because it would occur in most texts by chance.
inline constexpr std::size_t kConcealedBytesMin = 6;

/// The values from the shell that code has received. They can be credentials, so no stored text may contain them.
class ConcealedValues {
 public:
  /// Ignores a short value, and the path of a folder, which tracebacks need.
  void add(const std::string& name, const std::string& value);

  /// Recognises each value as it is, as a URL encodes it, and as a part of a normalised path.
  bool occur_in(std::string_view text) const;
  /// Returns the text with `$NAME` in place of each value.
  std::string replaced_in(std::string_view text) const;
  /// Returns the path with `${NAME}` in place of each value, or with a reference such as `${NAME:query}` in place of
  /// an encoded one. with_shell_values() restores it.
  std::string referenced_in(std::string_view path) const;

 private:
  struct Origin {
    std::string name;       ///< `$NAME`
    std::string reference;  ///< `${NAME}`, with the encoding
  };

  std::string substituted(std::string_view text, std::string Origin::*replacement) const;

  std::map<std::string, Origin, std::greater<>> origins_;  ///< The key is a value, and precedes its prefixes.
};

/// Whether referenced_in() may have changed this path.
bool refers_to_shell(std::string_view path);
/// Replaces each reference by the present value of its variable, if that is set.
std::string with_shell_values(std::string path);

/// The values that Python code has received in this process and its ancestors.
ConcealedValues& concealed_values();

}  // namespace conclave
