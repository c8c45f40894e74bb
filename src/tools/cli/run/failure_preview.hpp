// Shows the failed checks of a run on the terminal while their causes are tested. The summary then replaces them.
#pragma once

#include <cstddef>

#include "simulator/run/results/report.hpp"

namespace conclave {

class FailurePreview {
 public:
  FailurePreview() = default;
  FailurePreview(const FailurePreview&) = delete;
  FailurePreview& operator=(const FailurePreview&) = delete;
  ~FailurePreview() { clear(); }

  /// Has no effect unless standard error is a terminal.
  void show(const Report& report);
  /// Erases the lines, if the terminal can do that.
  void clear();

 private:
  std::size_t erasable_lines_ = 0;
};

}  // namespace conclave
