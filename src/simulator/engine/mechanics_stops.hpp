// How the engine applies the state of a process (host/process.hpp), at the time of each change.
//
//   down     The step in progress is abandoned, and the timers and the work end. Each input that waits or arrives is
//            recorded and discarded at once, without a step.
//   paused   The agent is busy until the pause ends, so inputs wait in its inbox. Its step and computations wait too.
//
// A step that would last beyond the next alarm runs only up to that alarm, and its effects are kept. So a process
// occupies a core only while it is up, and only the writes to its disk have to be taken back.
//
// A step that is interrupted on a shared core queues for the core again.
//
// The beginning and the end of a crash are timer events, and the inputs of a process that is down are `delivered`
// events. Dropping those inputs as `host_off` would be closer to an outage, but the counts of messages would then not
// mean what they do in stored traces.
#pragma once

#include <algorithm>
#include <utility>

#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/mechanics.hpp"

namespace conclave {

template <class Derived>
template <class Act>
void Mechanics<Derived>::act_as_host(Agent& agent, const Act& act) {
  out_.clear();
  act(view_of(agent), out_);
  if (simulation_.meters.step_recorder) simulation_.meters.step_recorder->note_host_step(agent, now_, out_);
  if (!out_.empty()) execute(agent, now_);
}

template <class Derived>
void Mechanics<Derived>::start_process(Agent& agent) {
  agent.process->start(now_);
  ring_alarms(agent);
  apply_state(agent);
}

template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::step_of_process(Agent& agent, const Input& input,
                                                           const Carried* carried_message) {
  AgentProcess& process = *agent.process;
  if (process.state() == Process::State::down) {
    const auto* message = std::get_if<Message>(&input);
    if (message) metrics_.messages_to_crashed++;
    if (carried_message && simulation_.meters.step_recorder)
      simulation_.meters.step_recorder->note_missed(agent, *carried_message, now_);
    if (!message || !process.has_sockets()) return;
    return act_as_host(agent, [&](const View& view, Outbox& out) { process.answer(view, *message, out); });
  }

  CONCLAVE_ASSERT(process.state() == Process::State::up && !process.step);
  const Duration work = run_protocol(agent, input, carried_message);
  process.note_step();
  if (simulation_.meters.step_recorder && !out_.empty())
    simulation_.meters.step_recorder->note_process_input(agent, cause_of_step(input, carried_message));
  continue_step(agent, now_, simulation_.agents.processors.scaled(agent.host, work));
}

/// The effects of the step are in `out_`.
template <class Derived>
void Mechanics<Derived>::continue_step(Agent& agent, Time begun, Duration left) {
  AgentProcess& process = *agent.process;
  const Time limit = next_stop(agent);
  CONCLAVE_ASSERT(limit > now_);

  Processors::Turn turn{now_, now_ + left};
  if (!simulation_.agents.processors.own() && left > Duration::zero())
    turn = simulation_.agents.processors.take_until(agent.host, now_, left, limit);
  const Time begins = std::min(turn.begins, limit), worked = std::min(turn.done, limit);
  agent.stepping.waited += std::min(begins, simulation_.ending.stop_at()) - now_;
  agent.stepping.busy += worked - begins;
  simulation_.agents.last_turns[index(agent.id)] = {begins, worked};

  const bool may_wait = agent.executor_layer != 0 && worked < limit;
  const Time done = agent.busy_until = may_wait ? std::min(await_executor(agent, {begins, worked}), limit) : worked;
  if (done == limit) {
    process.step = AgentProcess::Step{std::exchange(out_, {}), begun, left - (worked - begins)};
    return;
  }

  const bool has_effects = !out_.empty();
  process.finish_step(begun, done, out_);
  if (process.next_alarm() <= done && done <= simulation_.ending.stop_at()) prepare_stops(agent, done);
  if (has_effects && simulation_.meters.step_recorder)
    simulation_.meters.step_recorder->note_process_effects(agent, done, out_);
  if (has_effects) execute(agent, done);
  if (process.next_alarm() <= now_) {
    on_alarm(agent);
  } else {
    schedule_alarm(agent);
  }
}

/// Requires a step that has not sent its messages yet, and at whose end an alarm is due.
template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::prepare_stops(Agent& agent, Time done) {
  Outbox controls;
  agent.process->prepare_stops(view_of(agent), done, controls);
  agent.process->first_spared = agent.messages;
  for (const Effect& effect : controls.effects()) control(agent, done, std::get<Emit>(effect).event);
}

template <class Derived>
void Mechanics<Derived>::abandon_step(Agent& agent) {
  AgentProcess& process = *agent.process;
  if (!process.step) return;
  process.abandon_step(process.step->begun, now_, process.step->effects);
  for (const Effect& effect : process.step->effects.effects()) {
    const RecordPtr& said = std::get<Emit>(effect).event;
    if (said->as<RequestsWanted>()) continue;
    if (said->as<WorkControl>()) {
      control(agent, now_, said);
    } else {
      stream_.emitted(agent.log, agent.id, now_, said);
    }
  }
  process.step.reset();
}

template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::on_alarm(Agent& agent) {
  if (agent.process->next_alarm() > now_) return;  // it has rung already
  ring_alarms(agent);
  apply_state(agent);
}

template <class Derived>
void Mechanics<Derived>::ring_alarms(Agent& agent) {
  AgentProcess& process = *agent.process;
  while (process.next_alarm() <= now_) {
    const bool was_down = process.state() == Process::State::down;
    out_.clear();
    const Process::Alarm alarm = process.ring(view_of(agent), out_);
    if (!was_down && process.state() == Process::State::down) {
      abandon_step(agent);
      agent.incarnation++;
      // The timers stay after a permanent crash: no process can get them, and their expiries are part of the
      // fingerprint.
      if (!process.has_ended_for_good()) agent.timers.clear();
    }

    if (alarm.timer) {
      last_event_ = std::max(last_event_, now_);
      metrics_.timers_fired++;
      stream_.timer(agent.log, agent.id, now_, *alarm.timer);
    }
    if (!out_.empty()) execute(agent, now_);
  }
}

/// Requires that no alarm is due. No step lasts beyond an alarm, so the agent is free unless this function makes it
/// busy.
template <class Derived>
void Mechanics<Derived>::apply_state(Agent& agent) {
  using Action = WorkControl::Action;
  AgentProcess& process = *agent.process;
  const Process::State state = process.state(), before = std::exchange(process.applied, state);

  if (std::exchange(process.suspended, process.has_pause()) != process.has_pause())
    derived().control_work(agent, now_,
                           share(WorkControl{.action = process.has_pause() ? Action::suspend : Action::resume,
                                             .key = {.layer = kWholeProcess}}));

  agent.busy_until = state == Process::State::paused ? process.paused_until() : now_;
  if (state == Process::State::down) {
    act_as_host(agent, [&](const View& view, Outbox& out) { process.close_streams(view, out); });
  } else if (state == Process::State::paused) {
    if (process.step || process.must_boot() || !agent.inbox.empty() || derived().computes(agent)) hold(agent, nullptr);
    if (before != state) agent.inbox.each([&](const WaitingInput& input) { hold(agent, &input); });
  } else if (process.step) {
    AgentProcess::Step interrupted = *std::exchange(process.step, std::nullopt);
    out_ = std::move(interrupted.effects);
    continue_step(agent, interrupted.begun, interrupted.left);
  } else if (process.must_boot()) {
    step(agent, process.boot_input());
  }

  if (!agent.inbox.empty()) derived().schedule({.time = agent.busy_until, .agent = agent.id, .what = Occurrence::wake});
  schedule_alarm(agent);
}

template <class Derived>
void Mechanics<Derived>::schedule_alarm(Agent& agent) {
  const Time at = agent.process->next_alarm();
  if (std::exchange(agent.process->scheduled, at) != at && at != kNever)
    derived().schedule({.time = at, .agent = agent.id, .what = Occurrence::alarm});
}

/// Reports that something waits for a paused agent: this input, or anything else if it is null.
template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::hold(Agent& agent, const WaitingInput* input) {
  AgentProcess& process = *agent.process;
  if (process.state() != Process::State::paused) return;
  act_as_host(agent, [&](const View& view, Outbox& out) {
    process.report_pause(out);
    if (input && input->kind == WaitingInput::Kind::message)
      process.answer(view, Message{input->of.id.from, input->body}, out);
  });
}

template <class Derived>
void Mechanics<Derived>::lose_host(Agent& agent) {
  agent.process->retract_writes();
  abandon_step(agent);
  agent.process->switch_host_off(simulation_.topology.outages.of_host(agent.host)[agent.outage].until);
  agent.process->applied = Process::State::down;
  agent.busy_until = now_;
  schedule_alarm(agent);  // an event of the step may have triggered a stop
}

/// A stop that begins at this instant continues the downtime.
template <class Derived>
void Mechanics<Derived>::regain_host(Agent& agent) {
  ring_alarms(agent);
  act_as_host(agent, [&](const View&, Outbox& out) { agent.process->switch_host_on(out); });
  apply_state(agent);
}

template <class Derived>
void Mechanics<Derived>::prepare_resets(const Agent& agent) {
  const std::vector<LinkFaults::Reset>& resets = simulation_.network.link_faults.resets();
  for (std::size_t i = 0; i < resets.size(); i++)
    derived().schedule({.time = resets[i].scope.from(), .agent = agent.id, .what = Occurrence::reset, .number = i});
}

template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::on_reset(const QueueEntry& entry) {
  Agent& owner = agent(entry.agent);
  if (!owner.running) return;
  const LinkFaults::Reset& reset = simulation_.network.link_faults.resets()[entry.number];
  const auto selects = [&](AgentId peer) { return peer != owner.id && reset.scope.covers_link(owner.id, peer); };
  act_as_host(owner, [&](const View& view, Outbox& out) {
    owner.process->reset_streams(view, selects, out);
    if (!out.empty()) simulation_.network.link_faults.note_struck(reset);
  });
}

}  // namespace conclave
