// The machine that the simulator itself runs on.
#pragma once

#include <sched.h>

#include <algorithm>
#include <thread>

namespace conclave {

/// How many cores this process may run on. A job of a cluster or a container often has only a few of its machine's
/// cores.
inline unsigned usable_cores() {
  cpu_set_t allowed{};
  if (sched_getaffinity(0, sizeof allowed, &allowed) == 0) return static_cast<unsigned>(CPU_COUNT(&allowed));
  return std::max(1u, std::thread::hardware_concurrency());  // the machine has more cores than a cpu_set_t holds
}

}  // namespace conclave
