// The settings of a process that the start of Python changes, and that a run without Python would notice.
#pragma once

#include <csignal>
#include <string>
#include <vector>

namespace conclave::python {

class ProcessSettings {
 public:
  /// Copies the current settings.
  ProcessSettings();
  /// Makes them the current ones again.
  void apply() const;

 private:
  std::vector<std::string> environment_;  ///< Each entry has the form `NAME=value`.
  struct sigaction stack_signal_ {};      ///< See process/stack_signal.hpp.
};

}  // namespace conclave::python
