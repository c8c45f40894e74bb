// Tracks the further files that a scenario's text comes from: tables of options, and included scenarios. Their values
// have ordinary Locations with offset line numbers, so validation code need not know about files. told() translates
// those back into file, line and column.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"

namespace conclave {

class OtherFiles {
 public:
  /// The maximum number of lines in a file. The lines of the n-th file are offset by n * kLinesMax.
  static constexpr std::uint32_t kLinesMax = 1u << 24;
  static constexpr std::size_t kFilesMax = 200;

  /// `folder` is that of the scenario.
  explicit OtherFiles(std::filesystem::path folder) : folder_(std::move(folder)) {}

  /// Registers a file that is named as `name` at `at`, and returns the offset for its line numbers. If there are too
  /// many files, it reports an error and returns nothing.
  std::optional<std::uint32_t> add(const std::string& name, const std::filesystem::path& path, Location at,
                                   Diagnostics& diagnostics);
  /// The folder against which a relative path written at this location is resolved.
  std::filesystem::path folder(Location at) const;

  /// Returns the errors for display. An error in another file moves to where the scenario names that file, and its
  /// message begins with the file, line and column.
  Diagnostics told(const Diagnostics& found) const;

 private:
  struct Named {
    std::string name;
    std::filesystem::path folder;
    Location at;
  };
  /// The file that contains the location; null for the scenario itself.
  const Named* file_of(Location at) const;

  std::filesystem::path folder_;
  std::vector<Named> named_;
};

}  // namespace conclave
