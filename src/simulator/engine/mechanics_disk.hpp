// How a sync ends at an agent whose inputs take time. A disk works beside the processor, so the end of a sync costs no
// `handling`, overtakes the inbox, and interrupts the `handling` of another input.
//
// A step is atomic. So if a sync will end during an input's `handling`, the input stays in the inbox until then, and
// that time is deducted from its step. The step ends when it would have ended without the sync.
//
// The executor of `execution` works beside the processor too, so the end of a block counts as that of a sync.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/groups/executor_layer.hpp"
#include "core/host/disk_timers.hpp"
#include "core/hosting/executor_events.hpp"
#include "simulator/engine/mechanics.hpp"

namespace conclave {

template <class Derived>
[[gnu::noinline]] std::optional<WaitingInput::DueTimer> Mechanics<Derived>::next_sync_end(Agent& agent) {
  std::optional<WaitingInput::DueTimer> next;
  const auto consider = [&](TimerKey key) {
    const PendingTimer* timer = agent.timers.find(key);
    if (timer && timer->deadline < (next ? next->deadline : kNever))
      next = WaitingInput::DueTimer{timer->deadline, key};
  };

  for (const std::uint32_t twin : {0U, kSecondTwin}) {
    for (std::uint32_t name = 0; agent.disk_layer != 0 && name < kDiskTimerNames; name++)
      consider({.name = name, .layer = agent.disk_layer | twin});
    if (agent.executor_layer != 0) consider({.name = kExecutorTimer, .layer = agent.executor_layer | twin});
  }
  return next;
}

/// Returns the end of the step whose effects are in `out_`, and whose work takes this turn. The step then waits for the
/// blocks beyond its `lag`. A pause can interrupt that wait, so there can be several calls for one step.
template <class Derived>
[[gnu::noinline]] Time Mechanics<Derived>::await_executor(Agent& agent, Processors::Turn turn) {
  simulation_.agents.last_turns[index(agent.id)] = turn;

  Time done = turn.done;
  bool is_first_call = false;
  for (const Effect& effect : out_.effects()) {
    const auto* queued = emitted_as<BlocksQueued>(effect);
    if (!queued) continue;
    is_first_call = !queued->decided;
    const Time decided = queued->decided.value_or(turn.done);
    queued->decided = decided;
    done = std::max(done, std::max(decided, queued->ready_at) + queued->then);
  }

  const Time until = std::min(done, next_stop(agent));
  if (until <= turn.done) return done;

  if (simulation_.meters.step_recorder) simulation_.meters.step_recorder->note_executor_wait(agent, {turn.done, until});
  if (is_first_call && turn.done <= simulation_.ending.stop_at()) {
    last_event_ = std::max(last_event_, turn.done);
    stream_.emitted(agent.log, agent.id, turn.done, share(ExecutorAwaited{.lasts = done - turn.done}));
  }
  return done;
}

/// Requires a free agent with an input in its inbox.
template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::take_up_beside_disk(Agent& agent) {
  const std::optional<WaitingInput::DueTimer> sync = next_sync_end(agent);
  if (is_void(agent, agent.inbox.front())) {
    agent.inbox.pop();
    agent.handled_ahead = {};
  } else if (sync && sync->deadline <= now_) {
    waived_handling_ = agent.handling;
    take_up_waiting(agent, {.kind = WaitingInput::Kind::timer, .of = *sync, .since = sync->deadline});
  } else if (!sync || !handle_ahead(agent, sync->deadline)) {
    const WaitingInput next = agent.inbox.pop();
    waived_handling_ = std::exchange(agent.handled_ahead, {});
    agent.stepping.waited += now_ - next.since - simulation_.agents.processors.scaled(agent.host, waived_handling_);
    take_up_waiting(agent, next);
  }
  waived_handling_ = {};  // not every input becomes a step
}

/// True for a timer that was cancelled, set again or handled while it waited.
template <class Derived>
bool Mechanics<Derived>::is_void(Agent& agent, const WaitingInput& input) {
  if (input.kind != WaitingInput::Kind::timer) return false;
  const PendingTimer* timer = agent.timers.find(input.of.timer.key);
  return !timer || timer->deadline != input.of.timer.deadline;
}

/// The time that run_protocol() will charge for a waiting input, without signatures.
template <class Derived>
Duration Mechanics<Derived>::handling_of(const Agent& agent, const WaitingInput& input) {
  if (!agent.handles_bytes) return agent.handling;

  const bool is_message = input.kind == WaitingInput::Kind::message;
  const std::uint64_t bytes = is_message ? sizes_.bytes_of(input.of.id, *input.body) : input.payload;
  const Duration per_mb = simulation_.scenario.groups[agent.group].handling_per_mb;
  return std::min(agent.handling + time_for_bytes(per_mb, bytes), kLongestDuration);
}

/// Spends the time until `sync_end` on the first input. Returns false if its `handling` or the process ends earlier.
template <class Derived>
bool Mechanics<Derived>::handle_ahead(Agent& agent, Time sync_end) {
  if (agent.process && agent.process->state() != Process::State::up) return false;

  const Duration left = handling_of(agent, agent.inbox.front()) - agent.handled_ahead, part = sync_end - now_;
  const Duration takes = simulation_.agents.processors.scaled(agent.host, left);
  const Time limit = next_stop(agent);
  if (part >= takes || sync_end >= limit) return false;

  Processors::Turn turn{now_, sync_end};
  if (!simulation_.agents.processors.own())
    turn = simulation_.agents.processors.take_until(agent.host, now_, part, limit);
  agent.busy_until = std::min(turn.done, limit);
  const Duration spent = agent.busy_until - std::min(turn.begins, limit);
  agent.stepping.busy += spent;
  simulation_.agents.last_turns[index(agent.id)] = {agent.busy_until - spent, agent.busy_until};

  __extension__ using Wide = __int128;
  agent.handled_ahead += Duration(static_cast<std::int64_t>(Wide{spent.count()} * left.count() / takes.count()));
  return true;
}

}  // namespace conclave
