// The defaults that the help, the option pages and the schema give: the declared ones, and whether a run derives them.
#pragma once

#include <string>

#include "core/params.hpp"

namespace conclave {

struct OptionDefault {
  std::string value;        ///< empty if the option has none
  bool is_derived = false;  ///< a run can choose another value, from the platform, the load or other options
};

OptionDefault shown_default(const ParamTable::Param& param);

/// Returns a text such as `default 100`, `derived` or `derived from the scenario; otherwise 2s`. It is empty if there
/// is no default, and for a section, whose keys have their own.
std::string default_text(const ParamTable::Param& param);

}  // namespace conclave
