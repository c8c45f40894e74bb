// Prepares a platform file for SimGrid. It removes the parts that are not about hosts, links and routes, and reports
// them in notes.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct ProfileKinds {
  bool any = false;
  bool latencies = false;
  bool wattages = false;  ///< some host declares its wattages
};

struct PlatformText {
  std::string text;                ///< each element keeps its line, so that SimGrid's errors name the right one
  std::vector<std::string> notes;  ///< each note is one line on something that was left out
  ProfileKinds profiled;           ///< whether the hosts and links of the file have profiles or wattages
  std::vector<std::string> profile_files{};     ///< names of the profile files that exist, as the platform spells them
  std::vector<std::string> fatpipe_clusters{};  ///< the clusters that ask for unshared links to their hosts
  std::vector<std::string> settings{};          ///< The settings of `<config>` that the text keeps.
  std::map<std::string, std::string> bandwidths{};      ///< The attribute `bandwidth` of each link, as it is written.
  std::map<std::string, std::string> setting_values{};  ///< The value of each of `settings`, as it is written.
  std::set<std::string> routed_to_themselves{};         ///< The hosts that have a declared route to themselves.
  std::set<std::string> looped_clusters{};              ///< The clusters that declare a loopback for their hosts.
  bool has_coordinates = false;                         ///< True if some latencies follow from Vivaldi coordinates.
};

/// Profiles that are left to SimGrid.
enum class KeptProfiles {
  all,
  without_states,           ///< all profiles but those that switch hosts and links off, which the run itself must know
  latencies_as_bandwidths,  ///< only the latency profiles, which SimGrid gets as bandwidth profiles
};

/// Leaves out comments, a byte-order mark, settings of `<config>` that `keep` does not want, and profiles. Files that
/// the platform names are looked for in `folder`. Throws TableError for invalid XML, and for a profile that
/// cannot be applied.
PlatformText tidy_platform(std::string_view file, const std::filesystem::path& folder,
                           bool (*keep)(const std::string& setting), KeptProfiles profiles);

}  // namespace conclave
