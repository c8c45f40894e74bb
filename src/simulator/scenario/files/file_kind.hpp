// Recognises the files of a sweep by their content, whatever their names are.
#pragma once

#include <filesystem>

namespace conclave {

enum class FileKind {
  other,     ///< anything else, including scenarios and files that cannot be read
  sweep,     ///< a YAML map with the key `scenario` and without the key `agents`
  database,  ///< any SQLite file; Store says whether it holds a sweep
  journal,
};

/// Does not throw, and reads at most kScenarioBytesMax bytes.
FileKind file_kind(const std::filesystem::path& file);

/// Whether a sweep file has a whole scenario under `scenario`, so that it can also be run as one. Throws InputError.
bool holds_its_scenario(const std::filesystem::path& sweep);

}  // namespace conclave
