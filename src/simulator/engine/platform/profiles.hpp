// The changes that the profiles of a platform file cause: outages of hosts and links, and changes of bandwidth, latency
// and host speed. SimGrid runs the profiles alone in a child process. So they keep SimGrid's semantics, and both
// executors know all changes before the run begins.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Profiles {
  /// A link's bandwidth or latency from a given time on.
  struct Change {
    Time from;
    double value;
  };
  using Changes = std::vector<Change>;  ///< the changes are ordered by time, and the first is at time 0

  std::vector<OutageSection> outages;
  std::map<std::string, Changes> rates;      ///< the bandwidths in bytes per second, by SimGrid's name of the link
  std::map<std::string, Changes> latencies;  ///< the latencies in seconds, by SimGrid's name of the link
  /// The lowest share of its full speed, for each host whose speed changes.
  std::map<std::string, double> lowest_speeds;
};

/// The limit on the changes of all profiles together.
inline constexpr std::size_t kProfileChangesMax = 1'000'000;

/// Plays the profiles of a platform file up to `until`. Requires that no engine exists in this process. Throws
/// PlatformError.
Profiles play_profiles(const PlatformFile& platform, Duration until);

}  // namespace conclave
