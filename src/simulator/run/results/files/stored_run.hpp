// The results in a run folder, read as data. Any release may have written them.
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>

namespace conclave {

/// Throws UserError if the file is missing or damaged.
nlohmann::ordered_json read_result_file(const std::filesystem::path& file);

/// The verdict with `metrics` and `outcome`, as in the object of `conclave run --json`. Throws UserError.
nlohmann::json stored_run_results(const std::filesystem::path& folder);

/// The version of Conclave that wrote the folder; empty if the folder does not say.
std::string release_of_run(const std::filesystem::path& folder);

/// A sentence that names the releases of the runs A and B; empty unless they are known to differ.
std::string two_releases_sentence(const std::filesystem::path& a, const std::filesystem::path& b);

}  // namespace conclave
