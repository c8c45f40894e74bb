// Inputs that Conclave does not read itself, but that a sweep or a scenario names: the sweep's `inputs`, the executable
// of a program, and files in the options of a user's own component.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "core/value.hpp"
#include "simulator/scenario/scenario.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

/// The most files that the `inputs` of a sweep may contain.
inline constexpr std::size_t kDeclaredInputsMax = 10'000;

/// The hash of hash_input(). Throws InputError, without reading, above kHashedBytesMax.
std::string hash_within_limit(const std::filesystem::path& file, const std::string& name = {});

/// Hashes the sweep's `inputs` with hash_input(), and returns a line for each file. Within folders,
/// role_in_folder() selects them. Throws InputError.
std::string hash_declared_inputs(const Sweep& sweep);

/// The texts in the options of a scenario's protocols and layers, without the arguments of programs.
std::set<std::string> option_texts(const Scenario& scenario);

/// Adds all scalars within a value.
void collect_texts(const Value& value, std::set<std::string>& texts);

/// The regular file that a text names, seen from `folder` or from the current folder; empty if there is none.
std::filesystem::path file_named(const std::string& text, const std::filesystem::path& folder);

}  // namespace conclave
