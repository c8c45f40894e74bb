// Identifies the state of a file that a user's code has read, so that a later command can tell whether it has changed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace conclave {

/// The most bytes that are read only to hash them.
inline constexpr std::uint64_t kHashedBytesMax = std::uint64_t{2} << 30;

/// The identity of a file that does not exist.
inline constexpr std::string_view kAbsentFile = "absent";

/// The hash of hash_input(). Above kHashedBytesMax, the size and the time of the last write stand for the content.
/// Throws InputError.
std::string identity_of_file(const std::filesystem::path& file);

}  // namespace conclave
