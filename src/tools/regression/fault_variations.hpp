// Variations of the faults of a regression test. A counterexample fits the timeouts and the message numbers of the code
// in which it was found. After a harmless edit the same bug needs slightly different faults, which these supply.
//
// The variations are the same in every call. They change the times of the faults, and select neighbouring messages. The
// run's deadlines grow with the faults, so that a correct protocol still passes. A variation that is invalid or reaches
// the time limit does not fail the test.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/value.hpp"

namespace conclave {

struct VariationOptions {
  bool may_lengthen = true;    ///< false if longer faults would break an assumption of the protocol
  std::int64_t extension = 1;  ///< multiplies the time that the run has to recover
};

/// The overrides, each as `path=value`, that turn the scenario's document into the variation with this number. They
/// depend on nothing else. Faults end by `heal_at` as before, which moves with them.
std::vector<std::string> fault_variation(const Value& document, std::uint32_t number, const VariationOptions& options);

}  // namespace conclave
