// The cores of hosts, for scenarios in which agents share them. An agent's work waits until a core is free.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// Scenarios state the time that work takes on a core of this speed, in operations per second.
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
  /// True if cores are not shared: each agent has its own, and times are not scaled.
  bool own() const { return hosts_.empty(); }

  /// Schedules work on the host's earliest free core. Work that takes no time does not wait.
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

  /// Like take(), for a time that is already scaled. The core is released at `limit`, even if the returned turn ends
  /// later.
  Turn take_until(std::uint32_t host, Time now, Duration takes, Time limit) {
    std::vector<Time>& cores = hosts_[host].cores;
    Time& free = *std::min_element(cores.begin(), cores.end());
    const Time begins = std::max(now, free), done = std::min(begins + takes, kFarFuture);
    if (begins < limit) free = std::min(done, limit);
    return {begins, done};
  }

  /// Frees all cores of a host that returns from an outage.
  void restart(std::uint32_t host, Time now) {
    if (!own()) std::fill(hosts_[host].cores.begin(), hosts_[host].cores.end(), now);
  }

 private:
  static constexpr std::uint64_t kOne = 1'000'000'000;
  struct Host {
    std::uint64_t slowness;   ///< the factor on times at the reference speed, in billionths
    std::vector<Time> cores;  ///< when each core becomes free
  };
  std::vector<Host> hosts_;
};

}  // namespace conclave
