#include "scenario/option_tables.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "core/table_of.hpp"
#include "scenario/import/recordings/recorded_calls.hpp"
#include "scenario/import/table_options.hpp"

namespace conclave {

namespace {

/// The type of an option that holds the options of another protocol begins with this (core/companion.hpp).
constexpr std::string_view kOptionsOf = "options of ";

/// Some options also accept a count, so a whole number is not a file name.
bool names_file(const Value& value) {
  return value.is_scalar() && value.text.find_first_not_of("0123456789") != std::string::npos;
}

}  // namespace

Value OptionTables::in_place(const Value& options, const ParamTable& declared, std::size_t agents) {
  if (!options.is_map()) return options;
  Value full = options;
  for (const ParamTable::Param& param : declared.params()) {
    Value* given = full.find(param.name);
    if (const ComponentInfo* companion = find_component(ProtocolKind::kName, param.name);
        given && given->is_map() && companion && param.type.starts_with(kOptionsOf))
      *given = in_place(*given, *companion->params, agents);
    if (given && names_file(*given) && param.type.ends_with(kOrTable))
      *given = read_table(*given, param.section, agents);
  }
  read_recordings(full, declared);
  return full;
}

void OptionTables::read_recordings(Value& value, const ParamTable& section) {
  if (const std::optional<RecordingUse> use = recording_use(&section)) return read_recording(value, *use);
  for (Value& item : value.items) read_recordings(item, section);
  for (Value::Entry& entry : value.entries) {
    const auto param = std::ranges::find(section.params(), entry.key, &ParamTable::Param::name);
    const ParamTable* inner = param == section.params().end() ? &section : param->section;
    if (inner) read_recordings(entry.value, *inner);
  }
}

/// Leaves errors in the option itself to the component that reads it.
void OptionTables::read_recording(Value& option, RecordingUse use) {
  Diagnostics of_option;
  const std::optional<CallRecording> recording = read_recording_option(option, use, of_option);
  if (!recording) return;
  if (option.is_scalar()) {
    const Value name = std::exchange(option, Value::map(option.at));
    option.entries.push_back({"file", name.at, name});
  }
  Value& name = *option.find("file");
  const std::filesystem::path path = files_.find(name.text, name.at);
  if (path.empty()) return;
  name.text = path.string();
  const std::string key = fmt::format("{} {}", static_cast<int>(use), params_detail::inline_text(option));
  const auto [known, added] = recordings_.try_emplace(key);
  if (added)
    files_.read(recording->file, name.at,
                [&, &kept = known->second](std::string_view text, const TableMessages& messages) {
                  RecordedCalls rows = read_recorded_calls(text, *recording, use, messages);
                  if (!rows.calls.empty()) kept = std::make_shared<const RecordedCalls>(std::move(rows));
                });
  if (known->second) attach_rows(option, known->second);
}

/// Returns an empty list after an error.
Value OptionTables::read_table(const Value& name, const ParamTable* keys, std::size_t agents) {
  Value rows = Value::list({}, name.at);
  files_.read(name.text, name.at, [&](std::string_view text, const TableMessages& messages) {
    rows = keys ? read_record_table(text, *keys, messages) : read_cost_table(text, agents, messages);
    rows.at = name.at;
  });
  return rows;
}

}  // namespace conclave
