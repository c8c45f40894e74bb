// Lists that can come from a table: a scenario says `tasks: tasks.csv` instead of writing them out. The loader replaces
// the name by the rows (scenario/files/option_tables.hpp), so a component always reads a list.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"

namespace conclave {

/// A list of sections, with a column for each key, or of rows of numbers.
template <class T>
struct TableOf : std::vector<T> {
  using std::vector<T>::vector;
};

/// The ending of the type name of such an option, by which the loader recognises it.
inline constexpr std::string_view kOrTable = ", or a table";

template <class T>
struct ParamType<TableOf<T>> {
  using List = ParamType<std::vector<T>>;
  static std::string name() { return List::name() + std::string(kOrTable); }
  static std::string schema() {
    return R"({"anyOf":[)" + List::schema() +
           R"(,{"type":"string"},{"type":"object","required":["file"],"additionalProperties":false,)"
           R"("properties":{"file":{"type":"string"},"columns":{"type":"object"},"where":{"type":"object"}}}]})";
  }
  static std::optional<TableOf<T>> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_list()) {
      params_detail::wrong_type(value, List::name(), diagnostics);
      return std::nullopt;
    }

    // A file can have many thousands of large rows, so the table is allocated only once.
    TableOf<T> table;
    table.reserve(value.items.size());
    for (const Value& row : value.items)
      if (std::optional<T> read = ParamType<T>::read(row, diagnostics)) table.push_back(std::move(*read));
    return table;
  }
  static Value write(const TableOf<T>& table) { return List::write(table); }
};

template <class T>
struct SectionOf<TableOf<T>> : SectionOf<T> {};

}  // namespace conclave
