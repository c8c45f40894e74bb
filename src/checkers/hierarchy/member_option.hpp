// The options of a hierarchy's members, from which checkers take their default limits.
#pragma once

#include <optional>
#include <string_view>

#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"

namespace conclave {

/// Nothing if the group's protocol has no such option, or if it has no value.
template <class T>
std::optional<T> hierarchy_option(const NetworkEstimate& estimate, const Group& group, std::string_view name) {
  const Value* options = estimate.options(group.name, group.protocol);
  const Value* value = options ? options->find(name) : nullptr;
  Diagnostics already_checked;
  return value ? ParamType<T>::read(*value, already_checked) : std::nullopt;
}

}  // namespace conclave
