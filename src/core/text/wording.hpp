// Counts with their nouns, for texts that people read.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace conclave {

/// "1 job", "2 jobs". `plural` is for nouns that do not just add an s.
std::string counted(std::uint64_t count, std::string_view singular, std::string_view plural = {});

/// For showing a text of the results, which cannot change because users match it: "1 jobs were lost" becomes "1 job was
/// lost". Only the nouns of the built-in components are known.
std::string with_singulars(std::string_view text);

}  // namespace conclave
