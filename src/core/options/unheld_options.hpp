// Options that a sweep's `hold` leaves to each point, because the protocol is correct only if they fit the size of the
// group or the workload. They are declared by family, so that they also apply to a user's copy of a component.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace conclave {

struct UnheldOption {
  std::string_view family;  ///< An empty family stands for all families.
  std::string_view name;
};

/// Add to the list before main().
inline std::vector<UnheldOption>& unheld_options() {
  static std::vector<UnheldOption> all;
  return all;
}

inline bool is_unheld_option(std::string_view family, std::string_view name) {
  return std::ranges::any_of(unheld_options(), [&](const UnheldOption& option) {
    return option.name == name && (option.family.empty() || option.family == family);
  });
}

}  // namespace conclave
