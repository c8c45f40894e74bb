#include "core/options/row_filter.hpp"

#include <utility>

namespace conclave {

std::optional<RowFilter> ParamType<RowFilter>::read(const Value& value, Diagnostics& diagnostics) {
  if (!value.is_map()) {
    params_detail::wrong_type(value, "titles with their values, such as `{ status: active }`", diagnostics);
    return std::nullopt;
  }

  RowFilter filter;
  for (const Value::Entry& entry : value.entries) {
    const Value list = entry.value.items.empty() ? Value::list({entry.value}) : entry.value;
    auto values = ParamType<std::vector<std::string>>::read(list, diagnostics);
    if (!values) return std::nullopt;
    filter.push_back({entry.key, std::move(*values)});
  }
  return filter;
}

Value ParamType<RowFilter>::write(const RowFilter& filter) {
  Value map = filter.empty() ? Value() : Value::map();
  for (const RowCondition& condition : filter)
    map.set(condition.title, ParamType<std::vector<std::string>>::write(condition.values));
  return map;
}

}  // namespace conclave
