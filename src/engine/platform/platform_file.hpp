// Platform files as people have them: what is not about hosts, links and routes is left out before SimGrid reads them,
// and said.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct ProfileKinds {
  bool any = false;
  bool latencies = false;
  bool wattages = false;  ///< some host has them
};

struct PlatformText {
  std::string text;                ///< as long in lines as the file, so that SimGrid's errors name the right one
  std::vector<std::string> notes;  ///< what was left out, a line each
  ProfileKinds profiled;           ///< what of its hosts and links changes while time goes on
  std::vector<std::string> profile_files{};  ///< names of the profile files that exist, as the platform spells them
};

/// Profiles that are left to SimGrid.
enum class KeptProfiles {
  all,
  without_states,           ///< when hosts and links are off is for the run to know, not only for SimGrid
  latencies_as_bandwidths,  ///< and no others
};

/// Leaves out comments, a byte-order mark, settings of `<config>` that `keep` does not want, and profiles. Files that
/// the platform names are looked for in `folder`.
PlatformText tidy_platform(std::string_view file, const std::filesystem::path& folder,
                           bool (*keep)(const std::string& setting), KeptProfiles profiles);

}  // namespace conclave
