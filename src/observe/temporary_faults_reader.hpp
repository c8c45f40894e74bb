// For a checker that must know when the scenario's faults are over, which no event tells.
#pragma once

#include "core/time.hpp"

namespace conclave {

/// A built-in checker that also derives from this class is told before the first event.
class TemporaryFaultsReader {
 public:
  /// `period` lasts from the start of the first fault that ends within the run to the end of the last one. `length` is
  /// the time in which any of them is active. Faults that are switched off do not count.
  virtual void set_temporary_faults(TimeWindow period, Duration length) = 0;

 protected:
  ~TemporaryFaultsReader() = default;
};

}  // namespace conclave
