// How the loader calls the readers of src/import: it finds the file, gives errors their position, and keeps the report.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "import/file_report.hpp"
#include "scenario/files/other_files.hpp"

namespace conclave {

struct Scenario;

struct FileReading {
  std::string file;  ///< as the scenario names it
  FileReport report;
};

/// For a table whose columns also have keys of their own: gives such a key the title from `columns`, if there is one.
/// Reports a column that is named in both places.
void take_column(std::optional<std::string>& own_key, const std::optional<std::string>& title, std::string_view column,
                 Location at, Diagnostics& diagnostics);

class DataFiles {
 public:
  using Reader = std::function<void(std::string_view text, const TableMessages& messages)>;

  /// Borrows all three.
  DataFiles(OtherFiles& files, Scenario& scenario, Diagnostics& diagnostics)
      : files_(files), scenario_(scenario), diagnostics_(diagnostics) {}

  /// The canonical path of the file that the scenario names at that place. Empty after an error.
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
