// The short way to write a group of programs. It stands for a stack like any other:
//
//   { group: n, count: 5, program: [./node, --flag], speaks: maelstrom }
//   { group: n, count: 5, stack: [maelstrom], maelstrom: { program: [/where/the/scenario/is/node, --flag] } }
#pragma once

#include <array>
#include <filesystem>
#include <string_view>

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

/// The keys of that form.
inline constexpr std::array<std::string_view, 3> kProgramKeys{"program", "speaks", "environment"};

/// Returns the entry in its long form. An entry without any of those keys is unchanged. A program's relative path
/// starts in `folder`.
Value in_full(const Value& entry, const std::filesystem::path& folder, Diagnostics& diagnostics);

}  // namespace conclave
