// Tells the files that a command has written, and that nobody has edited since, from all others. A text file carries
// its hash in a *seal*, which is a comment in its last line. Other files are listed with their hashes in an *index*.
//
// Commands know their files by a hash in the last line, or in a hidden file `.conclave-*` of the result folder. The
// default names that get a number if they are taken are `found.yaml`, `small.yaml`, `results/found/...`,
// `results/NAME_found.yaml`, `results/NAME_sensitivity.yaml`, `report.html` and those of exported traces. An unedited
// report of any run is replaced. A run replaces only the files that a run writes.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace conclave {

/// Identifies the scenario file that an output comes from. It survives a move of the current folder.
std::string origin_of(const std::filesystem::path& scenario);

/// Appends the seal to a YAML or HTML file that ends with a line break. Throws OutputError.
void seal_file(const std::filesystem::path& file, std::string_view origin);
/// Whether the name is unused, or belongs to a file that is unchanged since it was sealed with this origin.
bool is_free_or_sealed(const std::filesystem::path& file, std::string_view origin);

/// The line of an index for the name and the present content of a file, without the line break.
std::string index_line(const std::filesystem::path& file);
/// Whether the name is unused, or belongs to a file that the index lists with its present content.
bool is_free_or_listed(const std::filesystem::path& file, const std::filesystem::path& index);

/// The first of NAME.EXT, NAME_2.EXT, NAME_3.EXT and so on that is available.
std::filesystem::path first_available_name(const std::filesystem::path& usual,
                                           const std::function<bool(const std::filesystem::path&)>& is_available);
/// Tells the user why an output does not have its usual name. Prints nothing if it has.
void note_other_name(const std::filesystem::path& usual, const std::filesystem::path& chosen);

}  // namespace conclave
