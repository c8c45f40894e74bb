// The hint for an unknown name of a component.
#pragma once

#include <fmt/core.h>

#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"

namespace conclave {

/// suggestion(), and the command that describes all components of this kind unless one name is near.
inline std::string component_hint(std::string_view kind, std::string_view wanted,
                                  const std::vector<std::string>& names) {
  std::string hint = suggestion(wanted, names);
  if (!nearest(wanted, names).empty()) return hint;
  return fmt::format("{}{}`conclave list {}s` describes them", hint, hint.empty() ? "" : "; ", kind);
}

}  // namespace conclave
