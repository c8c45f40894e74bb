// How the loader calls the readers of import/: it finds the file, gives errors their position, and keeps the report.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/file_report.hpp"
#include "simulator/scenario/files/other_files.hpp"

namespace conclave {

struct Scenario;

struct FileReading {
  std::string file;  ///< the name as the scenario writes it
  FileReport report;
};

/// Gives a column's own key the title from `columns`, for a table whose columns can be named in both ways. Reports a
/// column that has different titles in the two places.
void take_column(std::optional<std::string>& own_key, const std::optional<std::string>& title, std::string_view column,
                 Location at, Diagnostics& diagnostics);

class DataFiles {
 public:
  using Reader = std::function<void(std::string_view text, const TableMessages& messages)>;

  /// Borrows all three arguments.
  DataFiles(OtherFiles& files, Scenario& scenario, Diagnostics& diagnostics)
      : files_(files), scenario_(scenario), diagnostics_(diagnostics) {}

  /// Returns the canonical path of the file that the scenario names at that place, or an empty path after an error.
  std::filesystem::path find(const std::string& file, Location at);
  /// Finds the file, runs the reader under guard(), and adds its report. Returns the result of find().
  std::filesystem::path read(const std::string& file, Location at, const Reader& reader);
  /// Reports a TableError of `work`, or exhausted memory, as an error of the file.
  void guard(const std::string& file, Location at, const std::function<void()>& work);
  /// Gives the scenario the report's columns, warnings and notes, except those that it has already.
  void add_report(const std::string& file, const FileReport& report);

  const std::vector<FileReading>& readings() const { return readings_; }

 private:
  OtherFiles& files_;
  Scenario& scenario_;
  Diagnostics& diagnostics_;
  std::vector<FileReading> readings_;
};

}  // namespace conclave
