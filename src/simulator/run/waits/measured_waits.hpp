// What a run knows of its waits, for the ledger and for the explanations.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/run/waits/timer_stalls.hpp"

namespace conclave {

struct MeasuredWaits {
  RunPaths* paths = nullptr;  ///< It is null if the run was too large. The run's WaitMeter owns it.
  std::vector<TimerStalls> timer_stalls{};
  std::optional<Advisory> costly_timer{};
  std::string timer_behind_backlog{};
};

}  // namespace conclave
