// A key of a table's records that takes all columns which stand for no other key, as a map of titles to cells.
#pragma once

#include <algorithm>
#include <string_view>

#include "core/params.hpp"

namespace conclave {

/// The name of the type of such a key, by which the loader knows it.
inline constexpr std::string_view kOtherColumnsType = "map of names to numbers or texts";

/// Returns null if the records have no such key.
inline const ParamTable::Param* key_for_other_columns(const ParamTable& keys) {
  const auto found = std::ranges::find(keys.params(), kOtherColumnsType, &ParamTable::Param::type);
  return found == keys.params().end() ? nullptr : &*found;
}

}  // namespace conclave
