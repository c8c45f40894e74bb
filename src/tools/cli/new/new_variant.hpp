// `conclave new variant NAME --of PATH`: a renamed copy of a shipped protocol, layer or mechanism, for a user's
// project.
//
// If a folder has several components, each is called NAME_ORIGINAL. The copy also gets the public headers of the folder
// or file. An unchanged copy gives the metrics of its original, except where its name matters: it seeds the jitter of a
// reliable layer, and adds to the size of an auction's announcements. A copy that could not work, such as one of a
// hierarchy's members, is refused with the reason.
#pragma once

#include <filesystem>
#include <string>

namespace conclave {

/// Copies a folder or a file of Conclave's sources to `variants/NAME`, with the private code that it needs. Copies its
/// search scenarios to `scenarios/NAME`, and prints the next steps. The path can be one that has moved since an earlier
/// release. Requires a valid name that no component has. Throws UserError and OutputError, and then leaves no files.
void create_variant(const std::string& name, const std::filesystem::path& path);

}  // namespace conclave
