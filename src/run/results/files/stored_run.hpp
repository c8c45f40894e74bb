// The results in a run folder, read as data. Any release may have written them.
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>

namespace conclave {

/// Throws UserError if the file is missing or damaged.
nlohmann::ordered_json read_result_file(const std::filesystem::path& file);

}  // namespace conclave
