// For an outcome whose causes point to the settings of the dissemination layers, which only the run knows.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct RunEnd;

class DisseminationCauses {
 public:
  /// A run calls this instead of Outcome::causes(). `settings` is a list such as "`fanout`, `overlay`".
  virtual std::vector<std::string> causes_with(const RunEnd& end, std::string_view settings) const = 0;

 protected:
  ~DisseminationCauses() = default;
};

}  // namespace conclave
