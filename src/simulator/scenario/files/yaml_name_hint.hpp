// Finds the YAML file that a name without its extension, or with the other one, may mean.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace conclave {

/// Returns a further line for the error about a missing file, or an empty text.
inline std::string yaml_name_hint(const std::filesystem::path& missing) {
  for (const char* extension : {".yaml", ".yml"}) {
    const std::filesystem::path appended = missing.native() + extension;
    for (const std::filesystem::path& file : {appended, std::filesystem::path(missing).replace_extension(extension)})
      if (std::error_code none; std::filesystem::is_regular_file(file, none))
        return "\n      = did you mean `" + file.string() + "`?";
  }
  return {};
}

}  // namespace conclave
