// The copies of a run's inputs in its folder. Its verdict.json lists them, so a later run knows which it may replace.
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// The subfolder of the copies, and the key of their list in verdict.json.
inline constexpr std::string_view kInputCopies = "inputs";
/// The subfolder and key of the files that applications have written. They have no `original`, and are protected like
/// the inputs.
inline constexpr std::string_view kOutputCopies = "outputs";

struct InputCopy {
  std::filesystem::path copy;  ///< relative to the run folder
  std::filesystem::path original;
  std::string hash;  ///< scenario_hash() of the content; without a copy, identity_of_file()
  /// If false, the folder lacks this data file, and `copy` is only the place that it has among the copies.
  bool is_copied = true;
};

nlohmann::ordered_json input_copies_value(const std::vector<InputCopy>& copies);
/// Returns the inputs with and without a copy. Leaves out entries that are malformed or lie outside kInputCopies.
std::vector<InputCopy> input_copies_in(const nlohmann::json& verdict);
/// Returns the files that the folder has in kInputCopies and in kOutputCopies.
std::vector<InputCopy> all_copies_in(const nlohmann::json& verdict);

// These functions require a canonical `folder`.

/// Throws OutputError if a file at the place of one of the copies has another content, or lies behind a link.
void require_unedited(const std::filesystem::path& folder, const std::vector<InputCopy>& copies);
/// Removes the copies, and the folders that become empty.
void remove_input_copies(const std::filesystem::path& folder, const std::vector<InputCopy>& copies);
/// Creates the folders on the way to a copy, and returns its path. Throws OutputError.
std::filesystem::path prepare_input_copy(const std::filesystem::path& folder, const InputCopy& copy);

}  // namespace conclave
