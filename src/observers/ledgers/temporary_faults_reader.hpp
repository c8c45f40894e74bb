// For a checker that must know when the scenario's faults are over, which no event tells.
#pragma once

#include <span>

#include "core/options/time_window.hpp"

namespace conclave {

/// A built-in checker that also derives from this class is told before the first event.
class TemporaryFaultsReader {
 public:
  /// Takes the periods in which a fault that ends within the run is active, in ascending order and without overlaps.
  /// Faults that are switched off do not count.
  virtual void set_temporary_faults(std::span<const TimeWindow> periods) = 0;

 protected:
  ~TemporaryFaultsReader() = default;
};

}  // namespace conclave
