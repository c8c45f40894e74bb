// Files beside the scenario's own that its text comes from: tables of options, and scenarios that it includes. What is
// in them has a Location like everything that is written, so whoever finds a mistake need not know of them: told() says
// which place of which file it is.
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
  /// Lines of one of them at most. Those of the n-th file are counted from n times as many, so that all are told apart.
  static constexpr std::uint32_t kLinesMax = 1u << 24;
  static constexpr std::size_t kFilesMax = 200;

  /// `folder` is that of the scenario.
  explicit OtherFiles(std::filesystem::path folder) : folder_(std::move(folder)) {}

  /// The lines that stand before the first one of a file; nothing if there are too many files, which is reported. `at`
  /// is where it is named, as `name`.
  std::optional<std::uint32_t> add(const std::string& name, const std::filesystem::path& path, Location at,
                                   Diagnostics& diagnostics);
  /// That which relative paths start from that are written there.
  std::filesystem::path folder(Location at) const;

  /// The same errors; those in other files say file, line and column, at the place where the scenario names the file.
  Diagnostics told(const Diagnostics& found) const;

 private:
  struct Named {
    std::string name;
    std::filesystem::path folder;
    Location at;
  };
  /// Null for the scenario itself.
  const Named* file_of(Location at) const;

  std::filesystem::path folder_;
  std::vector<Named> named_;
};

}  // namespace conclave
