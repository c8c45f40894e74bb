// Decides which subsets of a failed run's faults to try, and what their results prove.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

namespace conclave {

/// Positions in the list of faults, ascending.
using FaultSet = std::vector<std::size_t>;

/// Whether the check still fails with only these faults; nothing if that could not be tested.
using FailsWith = std::function<std::optional<bool>(const FaultSet&)>;

struct FaultRoles {
  std::optional<bool> fails_without_faults;  ///< The lists are empty unless it is false.
  FaultSet necessary;                        ///< The check did not fail with all faults but such a one.
  FaultSet redundant;                        ///< The check also failed in a run without such a fault.
  FaultSet untested;
  FaultSet sufficient;  ///< the smallest set that was found with which the check fails
};

/// Requires that the check fails with all `faults`. `runs` is the number of sets that `fails_with` will answer, and
/// only decides their order. It may be asked for a set again.
FaultRoles find_fault_roles(std::size_t faults, std::size_t runs, const FailsWith& fails_with);

}  // namespace conclave
