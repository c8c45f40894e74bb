// What the profiles of a platform file do while a run goes on: hosts and links that are off, links that change their
// bandwidth or latency, hosts that change their speed. SimGrid says, by playing them alone in a child process: so they
// mean what they mean there, and both executors know of them before anything happens.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "engine/platform/platform.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

struct Profiles {
  /// From this time on a link has this.
  struct Change {
    Time from;
    double value;
  };
  using Changes = std::vector<Change>;  ///< ascending, the first at the start

  std::vector<OutageSection> outages;
  std::map<std::string, Changes> rates;         ///< bytes a second, by SimGrid's name of the link
  std::map<std::string, Changes> latencies;     ///< seconds, as rates
  std::map<std::string, double> lowest_speeds;  ///< by host whose speed changes, the least share of it that it has
};

/// Changes of all profiles at most.
inline constexpr std::size_t kProfileChangesMax = 1'000'000;

/// Plays the profiles of a platform file up to `until`. Requires that no engine exists in this process. Throws
/// PlatformError.
Profiles play_profiles(const PlatformFile& platform, Duration until);

}  // namespace conclave
