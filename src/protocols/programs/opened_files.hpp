// Reports the files that programs in simulated time open. Sweeps use it to learn what their results depend on.
#pragma once

#include <filesystem>
#include <functional>

namespace conclave {

/// If set, it is called with an absolute path before a program opens a file, and after it has started an executable.
/// The file need not exist.
inline std::function<void(const std::filesystem::path& file, bool for_writing)> on_program_opens_file;

}  // namespace conclave
