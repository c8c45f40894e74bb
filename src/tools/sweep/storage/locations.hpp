// Where a sweep keeps its results.
#pragma once

#include <filesystem>
#include <string>

#include "simulator/scenario/files/file_kind.hpp"

namespace conclave {

inline std::filesystem::path default_database(const std::string& sweep) {
  return std::filesystem::path("results") / (sweep + ".sqlite");
}

/// The folder in which the jobs of a submitted sweep write their journals.
inline std::filesystem::path default_journals(const std::string& sweep) {
  return std::filesystem::path("results") / (sweep + ".parts");
}

/// By its content. A YAML file that is missing or invalid counts too, so that it gets the errors of a sweep file.
inline bool is_sweep_file(const std::filesystem::path& file) {
  const FileKind kind = file_kind(file);
  return kind == FileKind::sweep ||
         (kind == FileKind::other && (file.extension() == ".yaml" || file.extension() == ".yml"));
}

/// The default database of a sweep file; any other path is taken to be a database.
inline std::filesystem::path database_of(const std::filesystem::path& given) {
  return is_sweep_file(given) ? default_database(given.stem().string()) : given;
}

}  // namespace conclave
