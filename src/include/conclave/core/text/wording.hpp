// Counts with their nouns, for texts that people read.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace conclave {

/// Returns a text such as "1 job" or "2 jobs". `plural` is for nouns that do not just add an s.
std::string counted(std::uint64_t count, std::string_view singular, std::string_view plural = {});

}  // namespace conclave
