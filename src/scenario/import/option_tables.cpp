#include "scenario/import/option_tables.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/table_of.hpp"
#include "scenario/import/sheet.hpp"
#include "scenario/import/table_rows.hpp"
#include "scenario/named_file.hpp"

namespace conclave {

namespace {

/// How the type of an option begins that holds those of another protocol (core/companion.hpp).
constexpr std::string_view kOptionsOf = "options of ";

/// A number is how many there are, where an option takes that as well.
bool names_file(const Value& value) {
  return value.is_scalar() && value.text.find_first_not_of("0123456789") != std::string::npos;
}

}  // namespace

Value OptionTables::in_place(const Value& options, const ParamTable& declared, Diagnostics& diagnostics) {
  if (!options.is_map()) return options;
  Value full = options;
  for (const ParamTable::Param& param : declared.params()) {
    Value* given = full.find(param.name);
    if (const ComponentInfo* companion = find_component(ProtocolKind::kName, param.name);
        given && given->is_map() && companion && param.type.starts_with(kOptionsOf))
      *given = in_place(*given, *companion->params, diagnostics);
    if (!given || !names_file(*given) || !param.type.ends_with(kOrTable)) continue;
    const Value name = *given;
    const std::filesystem::path path = find_named_file(files_.folder(name.at), name.text, name.at, diagnostics);
    *given = Value::list({}, name.at);
    if (path.empty()) continue;
    const auto lines_before = files_.add(name.text, path, name.at, diagnostics);
    if (!lines_before) continue;
    try {
      const std::string text = text_of_file(path);
      if (std::count(text.begin(), text.end(), '\n') >= OtherFiles::kLinesMax)
        throw TableError(fmt::format("more than {} lines", OtherFiles::kLinesMax));
      *given = param.section ? records_in(text, *param.section, *lines_before, diagnostics)
                             : matrix_in(text, *lines_before, diagnostics);
      given->at = name.at;
    } catch (const TableError& error) {
      diagnostics.error(name.at, fmt::format("{}: {}", name.text, error.what()));
    }
  }
  return full;
}

}  // namespace conclave
