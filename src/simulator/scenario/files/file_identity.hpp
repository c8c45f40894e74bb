// Identifies the state of a file that a user's code has read, so that a later command can tell whether it has changed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>

namespace conclave {

/// The most bytes that are read only to hash them.
inline constexpr std::uint64_t kHashedBytesMax = std::uint64_t{2} << 30;

/// The identity of a file that does not exist.
inline constexpr std::string_view kAbsentFile = "absent";

/// The hash of hash_input(). Above kHashedBytesMax, the size and the time of the last write stand for the content. A
/// path such as `tables/*.json` stands for the names in that folder with that extension. Throws InputError.
std::string identity_of_file(const std::filesystem::path& file);

/// The names in a folder, without hidden ones; empty if it cannot be listed.
std::set<std::string> visible_names_in(const std::filesystem::path& folder);
/// The path that stands for the names of a file and of its neighbours with the same extension.
std::filesystem::path pattern_of(const std::filesystem::path& file);
/// identity_of_file() of a pattern, given the names in its folder.
std::string identity_of_names(const std::filesystem::path& pattern, const std::set<std::string>& names);

}  // namespace conclave
