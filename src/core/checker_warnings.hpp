// A checker that also derives from CheckerWarnings can qualify a verdict that holds.
#pragma once

#include <string>
#include <vector>

namespace conclave {

class CheckerWarnings {
 public:
  virtual ~CheckerWarnings() = default;
  /// Valid after conclude(). A run prints each warning after the checker's name, if the verdict holds.
  virtual std::vector<std::string> warnings() const = 0;
  /// The same for advice that does not fail `--strict`. It is printed whatever the verdict is.
  virtual std::vector<std::string> notes() const { return {}; }
};

}  // namespace conclave
