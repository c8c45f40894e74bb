// An option that is a list of sections, and can also be written as a map from one of their keys. A path of `--set`
// names its entries by that key in both forms.
#pragma once

#include <string_view>
#include <vector>

#include "core/params.hpp"

namespace conclave {

struct KeyedList {
  const ParamTable& (*section)();
  std::string_view key;        ///< The option of the section that names an entry.
  std::string_view short_key;  ///< The option that a scalar in place of a section stands for.
  Value (*defaults)();         ///< The entries that apply if the option is absent, as a user would write them.
};

inline std::vector<KeyedList>& keyed_lists() {
  static std::vector<KeyedList> all;
  return all;
}

inline bool declare_keyed_list(const KeyedList& list) {
  keyed_lists().push_back(list);
  return true;
}

}  // namespace conclave
