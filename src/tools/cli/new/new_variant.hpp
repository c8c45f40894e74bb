// `conclave new variant NAME --of PATH`: a renamed copy of a shipped protocol, layer or mechanism, for a user's
// project.
#pragma once

#include <filesystem>
#include <string>

namespace conclave {

/// Copies a folder or a file of Conclave's sources to `variants/NAME`, with the private code that it needs. Copies its
/// search scenarios to `scenarios/NAME`, and prints the next steps. The path can be one that has moved since an earlier
/// release. Requires a valid name that no component has. Throws UserError and OutputError, and then leaves no files.
void create_variant(const std::string& name, const std::filesystem::path& path);

}  // namespace conclave
