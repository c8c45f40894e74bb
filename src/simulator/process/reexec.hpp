// Runs this process's command line again in a newly loaded process. Unlike a fork, that process has its own address
// space layout and its own hash seeds, and no state from this one.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace conclave {

/// Starts the process with `input` as its standard input, waits for it, and returns what it passed to
/// Reexecution::reply(). Returns nothing after an interrupt. Throws std::runtime_error if the process fails.
std::optional<std::string> reexecute(std::string_view request, std::string_view input);

/// The side of the process that reexecute() has started.
struct Reexecution {
  std::string request;
  std::string folder;

  /// Returns nothing in any other process. Only the first call can succeed, so that child processes do not inherit the
  /// role.
  static std::optional<Reexecution> take();
  /// Throws OutputError.
  void reply(std::string_view result) const;
};

}  // namespace conclave
