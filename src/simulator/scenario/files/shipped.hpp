// The files that come with Conclave, such as scenarios and platforms, which are below share/conclave. They are found
// relative to the running program, so that an installed folder can be moved.
#pragma once

#include <filesystem>

namespace conclave {

/// The shipped file of that name; empty if there is none.
std::filesystem::path shipped_path(const std::filesystem::path& name);
/// `file` if it exists, or else the shipped file of that name: `scenarios/consensus/pbft_4.yaml`,
/// `platforms/wan_5_regions.xml`. Gives `file` back if there is neither.
std::filesystem::path or_shipped(const std::filesystem::path& file);
/// Looks up a name that is written in a file of `folder`: first in that folder, and then among the shipped files.
std::filesystem::path or_shipped(const std::filesystem::path& folder, const std::filesystem::path& file);

}  // namespace conclave
