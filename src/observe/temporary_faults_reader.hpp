// For a checker that must know when the scenario's faults are over, which no event tells.
#pragma once

#include "core/time.hpp"

namespace conclave {

/// A built-in checker that also derives from this class is told before the first event.
class TemporaryFaultsReader {
 public:
  /// `end` is that of the last fault that ends within the run, and `length` the time in which any of them is active.
  virtual void set_temporary_faults(Time end, Duration length) = 0;

 protected:
  ~TemporaryFaultsReader() = default;
};

}  // namespace conclave
