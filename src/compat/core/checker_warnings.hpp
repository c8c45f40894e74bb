// This interface serves checkers that were written against earlier releases. Their warnings() also overrides that of
// Checker.
#pragma once

#include <string>
#include <vector>

namespace conclave {

class CheckerWarnings {
 public:
  virtual ~CheckerWarnings() = default;
  /// Valid after conclude(). A run prints each warning after the checker's name, if the verdict holds.
  virtual std::vector<std::string> warnings() const = 0;
};

}  // namespace conclave
