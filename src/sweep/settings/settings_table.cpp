#include "sweep/settings/settings_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/text/csv.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"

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
  std::size_t rows = 0;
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
    rows += point.settings.size();
  }
  return rows;
}

std::size_t SettingsTable::write_wide(Output& out) const {
  struct Row {
    std::set<std::string> origins;
    std::vector<std::string> values;
  };
  std::map<std::string, Row> rows;
  std::vector<std::string> order, head{"setting", "origin", "varies"};
  std::size_t column = 0;
  for (const auto& [number, point] : points_) {
    std::vector<std::string> title;
    for (const auto& [path, value] : plan_.points[number].parameters)
      title.push_back(fmt::format("{}={}", short_parameter_name(path, plan_.paths), shown_value(value)));
    head.push_back(title.empty() ? "value" : join_text(title, " "));
    const std::string* previous = nullptr;
    for (const PointSetting& setting : point.settings) {
      if (!rows.contains(setting.path))  // A setting that earlier points lack goes beside its neighbour.
        order.insert(previous ? std::ranges::find(order, *previous) + 1 : order.begin(), setting.path);
      previous = &setting.path;
      Row& row = rows[setting.path];
      row.origins.insert(setting.origin);
      row.values.resize(points_.size());
      row.values[column] = setting.value;
    }
    column++;
  }
  out.write(csv_line(head));
  for (const std::string& path : order) {
    const Row& row = rows.at(path);
    const bool varies = std::ranges::count(row.values, row.values.front()) < std::ssize(row.values);
    std::vector<std::string> cells{path, join_text(row.origins, " or "), varies ? "true" : "false"};
    cells.insert(cells.end(), row.values.begin(), row.values.end());
    out.write(csv_line(cells));
  }
  return order.size();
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
