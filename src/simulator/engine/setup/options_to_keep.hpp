// Advice for users who state the value that Conclave has derived for an option. Other derived options can depend on
// whether it is stated, so this derives them again to find those that would change.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "simulator/engine/setup/derived_sets.hpp"

namespace conclave {

/// Returns a clause that names the values which must be stated beside `option` to keep the run as it is. The clause is
/// empty if there are none, or if `option` is not the path of an option of a group's protocol. `stacks` has the derived
/// stack of each group, and `estimate` must still show the options as they were loaded.
std::string options_to_keep(const Scenario& scenario, std::span<const DerivedStack> stacks,
                            const NetworkEstimate& estimate, std::string_view option);

}  // namespace conclave
