#include "tools/sweep/settings/settings_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/text/csv.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"

namespace conclave {

SettingsTable::SettingsTable(const Store& store, const SweepPlan& plan, const Where& where) : plan_(plan) {
  for (std::size_t point = 0; point < plan.points.size(); point++)
    if (where.has(plan.points[point], point)) selected_points_++;
  store.each_point_settings([&](std::size_t point, const std::string& stored) {
    if (!where.has(plan.points.at(point), point)) return;
    PointSettings& own = points_[point] = PointSettings::from_text(stored);
    std::erase_if(own.settings, [](const PointSetting& setting) { return setting.value.empty(); });
  });
}

std::size_t SettingsTable::write_long(Output& out) const {
  std::vector<std::string> head{"sweep", "point"};
  head.insert(head.end(), plan_.paths.begin(), plan_.paths.end());
  head.insert(head.end(), {"setting", "value", "origin"});
  out.write(csv_line(head));

  std::size_t written = 0;
  for (const auto& [number, point] : points_) {
    std::vector<std::string> shared{plan_.sweep, std::to_string(number)};
    for (const std::string& path : plan_.paths) {
      const std::string* value = plan_.points[number].find(path);
      shared.push_back(value ? shown_value(*value) : "");
    }
    for (const PointSetting& setting : point.settings) {
      std::vector<std::string> cells = shared;
      cells.insert(cells.end(), {setting.path, setting.value, setting.origin});
      out.write(csv_line(cells));
    }
    written += point.settings.size();
  }
  return written;
}

bool SettingsTable::Row::varies() const {
  return std::ranges::count(values, values.front()) < std::ssize(values);
}

std::vector<SettingsTable::Row> SettingsTable::rows() const {
  std::vector<Row> all;
  std::size_t column = 0;
  for (const auto& [number, point] : points_) {
    auto next = all.begin();
    for (const PointSetting& setting : point.settings) {
      auto row =
          next != all.end() && next->path == setting.path ? next : std::ranges::find(all, setting.path, &Row::path);
      if (row == all.end())  // A setting that earlier points lack goes beside its neighbour.
        row = all.insert(next, {setting.path, {}, std::vector<std::string>(points_.size())});

      row->origins.insert(setting.origin);
      row->values[column] = setting.value;
      next = row + 1;
    }
    column++;
  }
  return all;
}

std::size_t SettingsTable::write_wide(Output& out) const {
  std::vector<std::string> head{"setting", "origin", "varies"};
  for (const auto& [number, point] : points_) {
    std::vector<std::string> title;
    for (const auto& [path, value] : plan_.points[number].parameters)
      title.push_back(fmt::format("{}={}", short_parameter_name(path, plan_.paths), shown_value(value)));
    head.push_back(title.empty() ? "value" : join_text(title, " "));
  }
  out.write(csv_line(head));

  const std::vector<Row> all = rows();
  for (const Row& row : all) {
    std::vector<std::string> cells{row.path, join_text(row.origins, " or "), row.varies() ? "true" : "false"};
    cells.insert(cells.end(), row.values.begin(), row.values.end());
    out.write(csv_line(cells));
  }
  return all.size();
}

TextRows SettingsTable::parameter_rows() const {
  PointStatistics labels;
  labels.present(plan_);

  TextRows header;
  for (const std::string& path : plan_.paths) {
    TextRow& row = header.emplace_back(1, labels.label(path, plan_.paths));
    for (const auto& [number, point] : points_) {
      const std::string* value = plan_.points[number].find(path);
      row.push_back(value ? shown_value(*value) : "–");
    }
  }
  return header;
}

CaptionedTables SettingsTable::for_paper() const {
  CaptionedTables result;
  const std::vector<Row> all = rows();
  for (const bool varying : {false, true}) {
    const TextRows header = varying ? parameter_rows() : TextRows(1, TextRow{"setting", "value"});
    std::vector<TextTable> by_origin;
    for (const Row& row : all) {
      const std::string origin = join_text(row.origins, " or ");
      if (row.varies() != varying || origin == "default") continue;

      auto table = std::ranges::find(by_origin, origin, &TextTable::heading);
      if (table == by_origin.end()) table = by_origin.insert(table, {origin, header, header.size()});

      TextRow& cells = table->rows.emplace_back(1, row.path);
      for (std::size_t i = 0; i + 1 < header.front().size(); i++)
        cells.push_back(row.values[i].empty() ? "–" : row.values[i]);
    }
    result.tables.insert(result.tables.end(), by_origin.begin(), by_origin.end());
  }

  result.caption.push_back(fmt::format("settings by their origin, without the defaults of Conclave {}{}",
                                       plan_.provenance.version, plan_.held.empty() ? "" : " unless they are held"));
  if (missing_points() > 0) result.caption.push_back("not shown: " + counted(missing_points(), "point"));
  return result;
}

std::size_t SettingsTable::write_json_lines(Output& out) const {
  using Object = nlohmann::ordered_json;
  for (const auto& [number, point] : points_) {
    Object line{{"sweep", plan_.sweep}, {"point", number}, {"parameters", Object::object()}};
    for (const auto& [path, value] : plan_.points[number].parameters) line["parameters"][path] = shown_value(value);
    line["agents"] = point.agents;
    line["agents_per_host_max"] = point.agents_per_host_max;
    for (const PointSetting& setting : point.settings)
      line["settings"][setting.path] = {{"value", setting.value}, {"origin", setting.origin}};
    out.write(json_line(line) + "\n");
  }
  return points_.size();
}

}  // namespace conclave
