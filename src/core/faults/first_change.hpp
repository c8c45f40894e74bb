// When a behaviour has first made its agent do something else than the protocol alone would have done.
#pragma once

#include <algorithm>

#include "core/time.hpp"

namespace conclave {

class FirstChange {
 public:
  /// kNever if nothing has changed.
  Time at() const { return std::min(certain_, suspected_); }
  bool is_certain() const { return certain_ != kNever; }

  void confirm(Time time) { certain_ = std::min(certain_, time); }
  /// The change counts unless acquit() follows. A later step of the same instant can still make up for it.
  void suspect(Time time) { suspected_ = time; }
  void acquit() { suspected_ = kNever; }

 private:
  Time certain_ = kNever;
  Time suspected_ = kNever;
};

}  // namespace conclave
