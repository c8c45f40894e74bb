// Shows another process which step an executor has begun, so that it can notice one that never returns.
#pragma once

#include <atomic>
#include <cstdint>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

/// One thread writes the beacon. It has no effect on a run.
struct StepBeacon {
  /// From this many steps at one instant on, a further one is no progress.
  static constexpr std::uint64_t kStandstillSteps = 4096;

  /// The beacon of this process; null if nobody watches it.
  inline static StepBeacon* current = nullptr;

  std::atomic<std::uint64_t> progress = 0;
  /// The number of successive steps that came at most 1 ns after the previous one.
  std::atomic<std::uint64_t> steps_at_instant = 0;
  std::atomic<AgentId> agent = kNobody;
  std::atomic<Time> time = kStartOfRun;

  bool stands_still() const { return steps_at_instant >= kStandstillSteps; }

  [[gnu::noinline]] void note_step(AgentId id, Time now) {
    constexpr auto kRelaxed = std::memory_order_relaxed;
    steps_at_instant.store(std::chrono::abs(now - time.load()) > Duration(1) ? 0 : steps_at_instant + 1, kRelaxed);
    agent.store(id, kRelaxed);
    time.store(now, kRelaxed);
    if (!stands_still()) progress.store(progress + 1, kRelaxed);
  }
};

}  // namespace conclave
