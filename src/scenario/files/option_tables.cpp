#include "scenario/files/option_tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "core/options/other_columns.hpp"
#include "core/options/table_of.hpp"
#include "import/recordings/recorded_calls.hpp"
#include "import/tables/open_table.hpp"
#include "import/tables/table_options.hpp"
#include "scenario/files/agent_tables.hpp"

namespace conclave {

namespace {

/// The type of an option that holds the options of another protocol begins with this (core/companion.hpp).
constexpr std::string_view kOptionsOf = "options of ";

/// Some options also accept a count, so a whole number is not a file name.
bool names_file(const Value& value) {
  if (value.is_map()) return value.find("file") != nullptr;
  return value.is_scalar() && value.text.find_first_not_of("0123456789") != std::string::npos;
}

/// The keys beside `file` in the long form. `keys` is null for a matrix of costs.
RecordChoice record_choice(const Value& option, const ParamTable* keys, Diagnostics& diagnostics) {
  RecordChoice choice;
  for (const Value::Entry& entry : option.entries) {
    if (entry.key == "file") continue;
    if (!keys) {
      diagnostics.error(entry.at, fmt::format("`{}` beside the `file` of a matrix", entry.key),
                        "its rows are the agents, and each task takes the column with its name");
    } else if (entry.key == "where") {
      choice.where = ParamType<RowFilter>::read(entry.value, diagnostics).value_or(RowFilter());
    } else if (entry.key != "columns") {
      diagnostics.error(entry.at, fmt::format("unknown key `{}`", entry.key),
                        suggestion(entry.key, {"file", "columns", "where"}));
    } else if (!entry.value.is_map()) {
      params_detail::wrong_type(entry.value, "options with their titles, such as `{ name: Task }`", diagnostics);
    } else {
      for (const Value::Entry& column : entry.value.entries) {
        if (std::ranges::count(keys->names(), column.key) == 0 && !key_for_other_columns(*keys))
          diagnostics.error(column.at, fmt::format("unknown key `{}`", column.key),
                            suggestion(column.key, keys->names()));
        choice.titles[column.key] = ParamType<std::string>::read(column.value, diagnostics).value_or("");
      }
    }
  }
  return choice;
}

}  // namespace

Value OptionTables::in_place(const Value& options, const ParamTable& declared, Agents agents,
                             Diagnostics& diagnostics) {
  if (!options.is_map()) return options;

  Value full = options;
  std::vector<LabelledTable> of_agents;
  for (const ParamTable::Param& param : declared.params()) {
    Value* given = full.find(param.name);
    if (const ComponentInfo* companion =
            find_component(ProtocolKind::kName, ProtocolCatalog::built_in_name(param.name));
        given && given->is_map() && companion && param.type.starts_with(kOptionsOf))
      *given = in_place(*given, *companion->params, agents, diagnostics);
    if (!given || !names_file(*given) || !param.type.ends_with(kOrTable)) continue;

    const bool is_about_agents = !param.section || param.name == "members";
    LabelledTable table{.file = (given->is_map() ? given->find("file") : given)->text, .rows = {}, .labels = {}};
    *given = read_table(*given, param, agents.count, is_about_agents ? &table.labels : nullptr);
    if (!is_about_agents || given->items.empty()) continue;
    table.rows = std::span(given->items).subspan(given->items.front().is_list() ? 1 : 0);
    if (table.rows.size() == agents.count) of_agents.push_back(std::move(table));
  }

  join_agent_tables(of_agents, agents.group, diagnostics);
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
Value OptionTables::read_table(const Value& option, const ParamTable::Param& declared, std::size_t agents,
                               RowLabels* labels) {
  const ParamTable* keys = declared.section;
  const Value& name = option.is_map() ? *option.find("file") : option;
  Value rows = Value::list({}, name.at);
  files_.read(name.text, name.at, [&](std::string_view text, const TableMessages& messages) {
    const RecordChoice choice = record_choice(option, keys, messages.diagnostics);
    if (keys && key_for_other_columns(*keys))
      rows = read_open_table(text, *keys, messages, choice);
    else
      rows = keys ? read_record_table(text, *keys, messages, choice, labels)
                  : read_cost_table(text, agents, messages, declared.name, labels);
    rows.at = name.at;
  });
  return rows;
}

}  // namespace conclave
