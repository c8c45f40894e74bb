// For an outcome with a rate of its own, which must refer to the same period as the rates of the work ledger.
#pragma once

#include "core/time.hpp"

namespace conclave {

/// The outcome of a whole run that also derives from this class is told `over_time.after` before the first event.
class WarmUpReader {
 public:
  virtual void set_warm_up_end(Time end) = 0;

 protected:
  ~WarmUpReader() = default;
};

}  // namespace conclave
