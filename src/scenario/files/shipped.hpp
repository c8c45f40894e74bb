// The files that come with Conclave: scenarios, platforms and what else lies below share/conclave. They are found
// beside the running program, so that an installed folder can be moved.
#pragma once

#include <filesystem>

namespace conclave {

/// The shipped file of that name; empty if there is none.
std::filesystem::path shipped_path(const std::filesystem::path& name);
/// `file` if it exists, or else the shipped file of that name: `scenarios/consensus/pbft_4.yaml`,
/// `platforms/wan_5_regions.xml`. Gives `file` back if there is neither.
std::filesystem::path or_shipped(const std::filesystem::path& file);
/// As or_shipped, for a name written in a file of `folder`: from there, or else a shipped one.
std::filesystem::path or_shipped(const std::filesystem::path& folder, const std::filesystem::path& file);

}  // namespace conclave
