#include "simulator/trace/results/result_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/diagnostics.hpp"
#include "core/results/result_detail.hpp"
#include "core/text/csv.hpp"
#include "core/text/json.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

using TableJson = nlohmann::ordered_json;

std::string joined_path(const std::string& before, const std::string& key) {
  return before.empty() ? key : before + "." + key;
}

class ListFlattener {
 public:
  /// Follows the rest of the path. `row` has the cells of the enclosing entries.
  void follow(const TableJson& from, std::string_view path, const std::vector<std::string>& row) {
    if (!from.is_object()) return;
    const std::size_t dot = path.find('.');
    std::string key(path.substr(0, dot));
    if (key.ends_with("[]")) key.resize(key.size() - 2);
    const auto member = from.find(key);
    if (member == from.end()) return;

    const bool last = dot == std::string_view::npos;
    if (!member->is_array()) {
      if (!last) follow(*member, path.substr(dot + 1), row);
      return;
    }

    refuse_if_shortened(from, key);
    found_ = found_ || last || member->empty();

    for (const TableJson& entry : *member) {
      std::vector<std::string> cells = row;
      add_cells(entry, last && entry.is_object() ? "" : key, last, cells);
      if (last)
        rows_.push_back(std::move(cells));
      else
        follow(entry, path.substr(dot + 1), cells);
    }
  }

  bool found() const { return found_; }

  /// Returns the CSV text, which is empty if there are no rows.
  std::string text() {
    if (rows_.empty()) return {};
    std::string out = csv_line(titles_);
    for (std::vector<std::string>& row : rows_) {
      row.resize(titles_.size());
      out += csv_line(row);
    }
    return out;
  }

 private:
  static void refuse_if_shortened(const TableJson& object, const std::string& key) {
    const auto shortened = object.find(kShortenedKey);
    if (shortened == object.end() || !shortened->contains(key)) return;
    throw UserError(
        fmt::format("`{}` has only {} of {} entries in these results\n      = run the scenario with --tables", key,
                    object.at(key).size(), json_line(shortened->at(key).value("total", TableJson()))));
  }

  static std::string cell_text(const TableJson& value) {
    if (value.is_null()) return {};
    return value.is_string() ? value.get<std::string>() : json_line(value);
  }

  /// Lists of objects are tables of their own, and get no cell.
  void add_cells(const TableJson& value, const std::string& title, bool nested, std::vector<std::string>& cells) {
    if (value.is_object()) {
      for (const auto& [key, member] : value.items())
        if (key != kShortenedKey && (nested || !member.is_structured()))
          add_cells(member, joined_path(title, key), nested, cells);
      return;
    }
    if (value.is_array() && (value.empty() || value.front().is_object())) return;

    const auto [column, fresh] = columns_.try_emplace(title, titles_.size());
    if (fresh) titles_.push_back(title);
    cells.resize(std::max(cells.size(), column->second + 1));
    cells[column->second] = cell_text(value);
  }

  bool found_ = false;
  std::vector<std::string> titles_;
  std::map<std::string, std::size_t> columns_;  ///< positions in titles_
  std::vector<std::vector<std::string>> rows_;
};

void collect_tables(const TableJson& from, const std::string& path, std::set<std::string>& paths) {
  if (from.is_object())
    for (const auto& [key, member] : from.items()) collect_tables(member, joined_path(path, key), paths);
  if (!from.is_array() || from.empty() || !from.front().is_object()) return;
  paths.insert(path);
  for (const TableJson& entry : from) collect_tables(entry, path + "[]", paths);
}

/// Unlike collect_tables(), it also collects empty lists, and those of plain values.
void collect_all_lists(const TableJson& from, const std::string& path, std::set<std::string>& paths) {
  if (from.is_object())
    for (const auto& [key, member] : from.items())
      if (member.is_structured()) collect_all_lists(member, joined_path(path, key), paths);
  if (!from.is_array()) return;
  paths.insert(path);
  for (const TableJson& entry : from)
    if (entry.is_object()) collect_all_lists(entry, path + "[]", paths);
}

/// The keys of a path, each after a dot.
std::string dotted_keys(std::string_view path) {
  std::string keys = fmt::format(".{}", path);
  std::erase_if(keys, [](char letter) { return letter == '[' || letter == ']'; });
  return keys;
}

}  // namespace

std::vector<std::string> lists_ending_with(const nlohmann::ordered_json& results, std::string_view name) {
  std::set<std::string> paths;
  collect_all_lists(results, "", paths);

  const std::string ending = dotted_keys(name);
  std::vector<std::string> all, of_outcomes;
  for (const std::string& path : paths) {
    const std::string keys = dotted_keys(path);
    if (keys == ending) return {path};
    if (!keys.ends_with(ending)) continue;
    all.push_back(path);
    if (path.starts_with("outcome.") && std::ranges::count(keys, '.') == std::ranges::count(ending, '.') + 2)
      of_outcomes.push_back(path);
  }
  return of_outcomes.empty() ? all : of_outcomes;
}

std::string result_table(const nlohmann::ordered_json& results, std::string_view path) {
  ListFlattener table;
  table.follow(results, path, {});
  if (!table.found())
    throw UserError(
        fmt::format("the results have no list `{}`\n      = {}", path, suggestion(path, table_paths(results))));
  return table.text();
}

std::vector<std::string> table_paths(const nlohmann::ordered_json& results) {
  std::set<std::string> paths;
  collect_tables(results, "", paths);
  return {paths.begin(), paths.end()};
}

}  // namespace conclave
