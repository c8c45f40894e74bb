// The cores of hosts, where agents share them: what an agent does waits until one is free.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// Scenarios state the time that work takes on a core of this speed, in operations a second.
inline constexpr double kReferenceSpeed = 1e9;

class Processors {
 public:
  struct Turn {
    Time begins;
    Time done;
  };

  Processors() = default;

  void add_host(double speed, std::uint32_t cores) {
    hosts_.push_back(
        {static_cast<std::uint64_t>(std::max(1.0, kReferenceSpeed / speed * kOne)), std::vector<Time>(cores)});
  }
  /// True if agents have a core each, as fast as the scenario says.
  bool own() const { return hosts_.empty(); }

  /// Gives work to the core of a host that is free first. What takes no time waits for none.
  Turn take(std::uint32_t host, Time now, Duration work) {
    if (work <= Duration::zero()) return {now, now};
    return take_until(host, now, scaled(host, work), kNever);
  }

  /// How long a core of this host needs for the work.
  Duration scaled(std::uint32_t host, Duration work) const {
    if (own() || work <= Duration::zero()) return work;
    __extension__ using Wide = unsigned __int128;
    const Wide takes = static_cast<Wide>(work.count()) * hosts_[host].slowness / kOne;
    return Duration(static_cast<std::int64_t>(std::min<Wide>(takes, kLongestDuration.count())));
  }

  /// As take(), for a time that is scaled already. The core is not occupied beyond `limit`, although the turn is.
  Turn take_until(std::uint32_t host, Time now, Duration takes, Time limit) {
    std::vector<Time>& cores = hosts_[host].cores;
    Time& free = *std::min_element(cores.begin(), cores.end());
    const Time begins = std::max(now, free), done = std::min(begins + takes, kFarFuture);
    if (begins < limit) free = std::min(done, limit);
    return {begins, done};
  }

  /// The host is back: nothing of what it was at is left.
  void restart(std::uint32_t host, Time now) {
    if (!own()) std::fill(hosts_[host].cores.begin(), hosts_[host].cores.end(), now);
  }

 private:
  static constexpr std::uint64_t kOne = 1'000'000'000;
  struct Host {
    std::uint64_t slowness;   ///< how much longer work takes than at the reference speed, in billionths
    std::vector<Time> cores;  ///< when each is free
  };
  std::vector<Host> hosts_;
};

}  // namespace conclave
