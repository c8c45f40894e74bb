// Where a sweep keeps its results.
#pragma once

#include <filesystem>
#include <string>

#include "sweep/store.hpp"

namespace conclave {

/// Where a sweep of that name keeps its results unless it is told otherwise.
inline std::filesystem::path default_database(const std::string& sweep) {
  return std::filesystem::path("results") / (sweep + ".sqlite");
}

/// Where the parts of a sweep that a cluster does leave their journals.
inline std::filesystem::path default_journals(const std::string& sweep) {
  return std::filesystem::path("results") / (sweep + ".parts");
}

inline bool is_sweep_file(const std::filesystem::path& file) {
  return file.extension() == ".yaml" || file.extension() == ".yml";
}

/// The database that is meant by its own name or by that of a sweep file.
inline std::filesystem::path database_of(const std::string& given) {
  const std::filesystem::path path(given);
  return is_sweep_file(path) ? default_database(path.stem().string()) : path;
}

/// What is to be shown of a database that was given by its own name or by a sweep file. The file must say what the
/// database holds, or UserError is thrown: another sweep of that name, or an earlier version of this one, must not
/// answer for it. Fewer repetitions are a part of what is there.
SweepPlan shown_plan(const std::string& given, const Store& store);

}  // namespace conclave
