// The faults that recovery.cpp injects into a group with disks, just after each instant at which a member has a step:
//
//   - All members lose power and every unsynced write, or a random number of them, or their processes are killed.
//   - All are killed, and lose power during their recovery. A kill keeps writes that are not durable yet.
//   - Each member that has the step loses power or is killed, in turn.
#pragma once

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "core/units.hpp"

namespace conclave {

/// By instant: the names of the members that have a step.
using DiskSteps = std::map<Time, std::vector<std::string>>;

/// The entries of `faults` for each execution.
inline std::vector<std::string> disk_faults(const std::string& group, const DiskSteps& steps) {
  constexpr Duration kDown = std::chrono::milliseconds(50);
  // The second failure moves through the first syncs and messages of the recovery.
  constexpr Duration kRecoveryStep = std::chrono::microseconds(700);
  constexpr std::size_t kRecoverySteps = 8;
  constexpr std::array<std::string_view, 3> kKinds{"power_failure, keeps: 0", "power_failure", "process_kill"};
  const auto fault = [&](std::string_view kind, const std::string& agents, Duration at) {
    return fmt::format("{{behaviour: {}, agents: \"{}\", at: {}, lasts: {}}}", kind, agents, text(at), text(kDown));
  };
  std::vector<std::string> faults;
  std::size_t instant = 0;
  for (const auto& [time, members] : steps) {
    const Duration at = time - kStartOfRun + Duration(1);
    for (const std::string_view kind : kKinds) faults.push_back(fault(kind, group, at));
    const Duration recovering = Duration(1) + kRecoveryStep * static_cast<int>(instant % kRecoverySteps);
    faults.push_back(fault(kKinds[2], group, at) + ", " + fault(kKinds[0], group, at + kDown + recovering));
    std::size_t turn = instant++;
    for (const std::string& member : members) faults.push_back(fault(kKinds[turn++ % kKinds.size()], member, at));
  }
  return faults;
}

}  // namespace conclave
