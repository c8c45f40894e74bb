// The settings of a sweep's points as a table of parameters.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "simulator/trace/output.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/settings/point_settings.hpp"
#include "tools/sweep/storage/store.hpp"
#include "tools/sweep/tables/text_table.hpp"

namespace conclave {

/// It leaves out the options that are not set. Each `write` function returns its number of rows.
class SettingsTable {
 public:
  /// Borrows the plan.
  SettingsTable(const Store& store, const SweepPlan& plan, const Where& where);

  bool empty() const { return points_.empty(); }
  /// The number of selected points that have no stored settings.
  std::size_t missing_points() const { return selected_points_ - points_.size(); }

  /// Writes CSV with a row for each setting of each point.
  std::size_t write_long(Output& out) const;
  /// Writes CSV with a row for each setting, and a column for each point.
  std::size_t write_wide(Output& out) const;
  /// Writes a JSON line for each point.
  std::size_t write_json_lines(Output& out) const;
  /// Returns the settings that are not defaults, by origin: first those that all points share, and then the others.
  /// A held default is listed too, because the point may derive another value unless it is stated.
  CaptionedTables for_paper() const;

 private:
  struct Row {
    std::string path;
    std::set<std::string> origins;
    std::vector<std::string> values;  ///< Each point has one, which is empty if it lacks the setting.

    bool varies() const;
  };
  std::vector<Row> rows() const;
  /// Returns a row for each parameter, with its value at each point.
  TextRows parameter_rows() const;

  const SweepPlan& plan_;
  std::map<std::size_t, PointSettings> points_;
  std::size_t selected_points_ = 0;
};

}  // namespace conclave
