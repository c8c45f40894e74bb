// `include: base.yaml`: a scenario that begins with what others say, and says itself what is different.
#pragma once

#include <filesystem>
#include <optional>
#include <string_view>

#include "core/value.hpp"
#include "scenario/files/other_files.hpp"

namespace conclave {

/// Replaces the key `include` by what is in the files that it names, the later ones laid over the earlier, and the
/// document's own keys over all. Maps are laid over each other key by key, groups of agents by their names; any other
/// list, a group's stack and the kind of a platform are taken as a whole. What is wrong is reported.
Value with_included(const Value& document, OtherFiles& files, Diagnostics& diagnostics);

/// Parses the text of a scenario. Of a sweep file that holds its scenario under the key `scenario`, returns that part.
std::optional<Value> parse_scenario(std::string_view text, Diagnostics& diagnostics);

/// The document in a scenario's text with all that it includes, or nothing after reporting what is wrong: for those who
/// need not load the scenario.
std::optional<Value> read_document(std::string_view text, const std::filesystem::path& file, Diagnostics& diagnostics);

/// Removes the top-level keys that begin with `x-`. They exist to hold anchors, which the parser has already expanded.
Value without_anchor_keys(Value document);

}  // namespace conclave
