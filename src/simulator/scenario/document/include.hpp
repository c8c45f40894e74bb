// `include: base.yaml`: a scenario that starts from other files, and states only what differs from them.
#pragma once

#include <filesystem>
#include <optional>
#include <string_view>

#include "core/value.hpp"
#include "simulator/scenario/files/other_files.hpp"

namespace conclave {

/// Replaces the key `include` by the content of the files that it names, and reports errors. Later files override
/// earlier ones, and the document's own keys override all. Maps are merged key by key, and groups of agents by their
/// names. Any other list, a group's stack and the kind of a platform are replaced as a whole.
Value with_included(const Value& document, OtherFiles& files, Diagnostics& diagnostics);

/// Parses the text of a scenario. For a sweep file that holds its scenario under the key `scenario`, it returns that
/// part.
std::optional<Value> parse_scenario(std::string_view text, Diagnostics& diagnostics);

/// Returns the document in a scenario's text with all that it includes, or nothing after reporting an error. It serves
/// callers that need not load the scenario.
std::optional<Value> read_document(std::string_view text, const std::filesystem::path& file, Diagnostics& diagnostics);

/// Removes the top-level keys that begin with `x-`. They exist to hold anchors, which the parser has already expanded.
Value without_anchor_keys(Value document);

}  // namespace conclave
