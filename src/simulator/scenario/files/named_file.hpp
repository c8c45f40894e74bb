// Files that a scenario names: relative to its own folder, or shipped ones.
#pragma once

#include <filesystem>
#include <string>

#include "core/diagnostics.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

/// Reads the file with read_input() and returns its canonical path. If it cannot be read or is too large, reports an
/// error at the place that names it and returns an empty path.
std::filesystem::path find_named_file(const std::filesystem::path& folder, const std::string& file, Location at,
                                      Diagnostics& diagnostics, InputKind kind = InputKind::data);

/// The content of a file; empty if it is no readable regular file. Throws InputError if it is too large.
std::string text_of_file(const std::filesystem::path& path, InputKind kind = InputKind::data);

}  // namespace conclave
