#include "simulator/scenario/files/option_tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/component.hpp"
#include "core/options/other_columns.hpp"
#include "core/options/table_of.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/recordings/recorded_calls.hpp"
#include "simulator/import/tables/open_table.hpp"
#include "simulator/import/tables/table_options.hpp"
#include "simulator/scenario/files/agent_tables.hpp"

namespace conclave {

namespace {

/// The type of an option that holds the options of another protocol begins with this (core/companion.hpp).
constexpr std::string_view kOptionsOf = "options of ";

/// Some options also accept a count, so a whole number is not a file name.
bool names_file(const Value& value) {
  if (value.is_map()) return value.find("file") != nullptr;
  return value.is_scalar() && value.text.find_first_not_of("0123456789") != std::string::npos;
}

/// Returns the keys beside `file` in the long form. `names` are those that `columns` may have, unless `is_open`.
RecordChoice record_choice(const Value& option, const std::vector<std::string>& names, bool is_open,
                           Diagnostics& diagnostics) {
  RecordChoice choice;
  for (const Value::Entry& entry : option.entries) {
    if (entry.key == "file") continue;
    if (entry.key == "where") {
      choice.where = ParamType<RowFilter>::read(entry.value, diagnostics).value_or(RowFilter());
    } else if (entry.key != "columns") {
      diagnostics.error(entry.at, fmt::format("unknown key `{}`", entry.key),
                        suggestion(entry.key, {"file", "columns", "where"}));
    } else if (!entry.value.is_map()) {
      params_detail::wrong_type(
          entry.value, fmt::format("options with their titles, such as `{{ {}: TITLE }}`", names.front()), diagnostics);
    } else {
      for (const Value::Entry& column : entry.value.entries) {
        if (std::ranges::count(names, column.key) == 0 && !is_open)
          diagnostics.error(column.at, fmt::format("unknown key `{}`", column.key), suggestion(column.key, names));
        choice.titles[column.key] = ParamType<std::string>::read(column.value, diagnostics).value_or("");
      }
    }
  }
  return choice;
}

std::optional<std::string> take_title(RecordChoice& choice, std::string_view key) {
  auto title = choice.titles.extract(std::string(key));
  return title ? std::optional(std::move(title.mapped())) : std::nullopt;
}

/// Reads a list of sections. `labels` is null unless its rows are about agents.
Value read_section_rows(std::string_view text, const Value& option, const ParamTable& keys,
                        const TableMessages& messages, RowLabels* labels) {
  const bool is_open = static_cast<bool>(key_for_other_columns(keys));
  std::vector<std::string> names = keys.names();
  const bool takes_labels = labels && !is_open && std::ranges::count(names, kAgentColumn) == 0;
  if (takes_labels) names.emplace_back(kAgentColumn);

  RecordChoice choice = record_choice(option, names, is_open, messages.diagnostics);
  if (takes_labels) choice.agent = take_title(choice, kAgentColumn);
  return is_open ? read_open_table(text, keys, messages, choice)
                 : read_record_table(text, keys, messages, choice, labels);
}

/// Reads the option `name`, which has a number for each of the agents and each task, from a matrix or from pairs.
Value read_number_rows(std::string_view text, const Value& option, const std::string& name, std::size_t agents,
                       const TableMessages& messages, RowLabels& labels) {
  const std::string value_key = value_column_of(name);
  std::vector<std::string> names{std::string(kAgentColumn), "task", value_key};
  if (value_key != "cost") names.emplace_back("cost");  // Both tables of a group may share one declaration.

  const std::size_t errors = messages.diagnostics.count();
  RecordChoice choice = record_choice(option, names, false, messages.diagnostics);
  if (messages.diagnostics.count() > errors) return Value::list();

  const std::optional<std::string> agent = take_title(choice, kAgentColumn), task = take_title(choice, "task");
  std::optional<std::string> value = take_title(choice, value_key);
  if (!value) value = take_title(choice, "cost");
  if (agent && task && value && choice.titles.empty())
    return read_pair_table(text, {*agent, *task, *value, choice.where}, messages, name, labels);

  const Value* where = option.is_map() ? option.find("where") : nullptr;
  if (!task && !value && !where) return read_cost_table(text, agents, messages, name, &labels, agent);

  const bool has_pair_keys = task || value;
  messages.diagnostics.error(
      has_pair_keys ? option.find("columns")->at : where->at,
      has_pair_keys ? "`columns` declares neither a matrix nor pairs" : "`where` beside the `file` of a matrix",
      fmt::format("expected `columns: {{ agent: TITLE }}` for a matrix, or `columns: {{ agent: TITLE, task: TITLE, {}: "
                  "TITLE }}` for one pair in each row",
                  value_key));
  return Value::list();
}

/// The rows of an option, whose places have the offset that their file had when it was parsed.
struct OptionRows {
  Value rows;
  RowLabels labels;
  std::uint32_t lines_before = 0;
};

/// Gives the places in one file another offset (other_files.hpp).
void move_to_offset(Value& value, std::uint32_t from, std::uint32_t to) {
  const auto shift = [&](Location& at) {
    if (at.line - from < OtherFiles::kLinesMax) at.line = at.line - from + to;
  };

  shift(value.at);
  for (Value& item : value.items) move_to_offset(item, from, to);
  for (Value::Entry& entry : value.entries) {
    shift(entry.at);
    move_to_offset(entry.value, from, to);
  }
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

/// Returns an empty list after an error. A table of numbers requires `labels`.
Value OptionTables::read_table(const Value& option, const ParamTable::Param& declared, std::size_t agents,
                               RowLabels* labels) {
  const ParamTable* keys = declared.section;
  const Value& name = option.is_map() ? *option.find("file") : option;
  Value rows = Value::list({}, name.at);
  files_.read(name.text, name.at, [&](std::string_view text, const TableMessages& messages) {
    // The table that declares an option lives as long as the process, so an address identifies the option.
    const ParseKey key("option", text, reinterpret_cast<std::uintptr_t>(&declared), option, keys ? 0 : agents,
                       labels != nullptr);
    OptionRows table = parse_once(key, messages, [&](const TableMessages& own) {
      OptionRows parsed{.rows = {}, .labels = {}, .lines_before = own.lines_before};
      parsed.rows = keys ? read_section_rows(text, option, *keys, own, labels ? &parsed.labels : nullptr)
                         : read_number_rows(text, option, declared.name, agents, own, parsed.labels);
      return parsed;
    });

    if (table.lines_before != messages.lines_before)
      move_to_offset(table.rows, table.lines_before, messages.lines_before);
    if (labels) *labels = std::move(table.labels);
    rows = std::move(table.rows);
    rows.at = name.at;
  });
  return rows;
}

}  // namespace conclave
