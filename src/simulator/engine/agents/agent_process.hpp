// The process of an agent that has stops, with what the engine keeps for it.
#pragma once

#include <algorithm>
#include <optional>

#include "core/host/process.hpp"
#include "simulator/engine/agents/agent.hpp"

namespace conclave {

struct AgentProcess final : Process {
  /// A step that an alarm or an outage interrupts. Its effects wait until it is clear what becomes of it.
  struct Step {
    Outbox effects;
    Time begun;
    Duration left;  ///< the time that the step still needs, at the speed of its host
  };

  using Process::Process;

  /// The time of the latest alarm up to `limit` that is an event.
  std::optional<Time> last_timer(Time limit) const {
    std::optional<Time> last;
    for (const Alarm& alarm : alarms())
      if (alarm.timer && alarm.at <= limit) last = std::max(last.value_or(alarm.at), alarm.at);
    return last;
  }

  std::optional<Step> step;
  Time scheduled = kNever;    ///< the latest alarm that was put into the executor's queue
  State applied = State::up;  ///< the state that the engine has last acted on
  bool suspended = false;     ///< the agent's computations are suspended
  /// The number of the first message of the step that a stop spares.
  std::uint64_t first_spared = 0;
};

/// True if the agent is not free before this time. A pause counts only if something waits for its end.
inline bool is_busy(const Agent& agent, Time time) {
  const AgentProcess* process = agent.process.get();
  const bool idles = process && process->state() == Process::State::paused && agent.inbox.empty() && !process->step &&
                     !process->must_boot();
  return agent.busy_until >= time && !idles;
}

}  // namespace conclave
