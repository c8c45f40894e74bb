// Decides which entries of a user's folder are inputs, for the `inputs` of a sweep and the `folder` of an application.
#pragma once

#include <cstdint>
#include <filesystem>

namespace conclave {

/// The role of a folder's entry. `Role` in conclave/_applications/_listings.py has the same order.
enum class EntryRole : std::uint8_t {
  input,
  hidden,   ///< its name begins with a dot, so it can hold credentials
  ignored,  ///< `.git`, a virtual environment, or a folder `results` that also has files of the user
  output,   ///< a cache, or what a command of Conclave has written or is writing
};

/// Recognises outputs by their content, so all commands agree, whatever names their outputs have. Does not throw.
EntryRole role_in_folder(const std::filesystem::path& entry);
/// Keeps role_in_folder() from reading a sweep's database that this process uses. Closing it would release SQLite's
/// locks.
void note_opened_database(const std::filesystem::path& file);

/// Where `conclave test` saves counterexamples by default.
inline constexpr const char* kFoundFolder = "results/found";
/// Whether the path ends with kFoundFolder.
bool is_found_folder(const std::filesystem::path& folder);
/// Whether the file is such a counterexample, by its first line.
bool was_found_by_test(const std::filesystem::path& file);

}  // namespace conclave
