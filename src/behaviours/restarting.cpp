#include "behaviours/restarting.hpp"

#include <utility>

#include "core/fault_events.hpp"

namespace conclave {

Restarting::Restarting(std::string_view name, const Deployment& deployment, const MessageOptions& options,
                       RestartState state, std::optional<QueuedMessages> queued)
    : Behaviour(name, deployment, options), state_(state), queued_(queued), is_replacement_(deployment.instance != 0) {}

void Restarting::on_input(const View& view, const Input& input, Outbox& out) {
  const bool starts = std::holds_alternative<Start>(input);
  const bool boots = starts || std::holds_alternative<Restarted>(input);
  if (starts && is_replacement_) skip_past(view.now);
  if (state_ == RestartState::disk) return pass_to_disk(view, input, boots, out);
  if (boots) process_.forget();
  renewed_ = false;
  follow_schedule(view, boots, out);
  if (const auto* work = std::get_if<WorkFinished>(&input); work && !process_.work_finished(work->key)) return;
  const auto* fired = std::get_if<TimerFired>(&input);
  // A process that has just been started needs no second start, and the timer is its predecessor's.
  if (down_ || (renewed_ && (boots || fired))) return;
  if (fired) process_.timer_fired(fired->key);
  started_ = true;
  forward(view, input, out);
}

// The disk layer discards the inputs of a process that is down. It must learn of a reboot before any command, because
// a recovery sets timers.
void Restarting::pass_to_disk(const View& view, const Input& input, bool boots, Outbox& out) {
  const auto* message = std::get_if<Message>(&input);
  const bool is_command = message && message->from == kNobody;
  if (!boots && !is_command) follow_schedule(view, false, out);
  forward(view, input, out);
  if (boots) follow_schedule(view, true, out);
  if (down_) cut_power(view, out);
}

void Restarting::on_timer(const View& view, TimerKey, Outbox& out) {
  follow_schedule(view, false, out);
  if (down_) cut_power(view, out);
}

void Restarting::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  if (state_ == RestartState::disk) {
    if (!down_ || !outgoing(view, wanted)) out.put(wanted);
  } else if (!down_ || std::holds_alternative<Emit>(wanted)) {
    process_.track(wanted);
    out.put(wanted);
  }
}

void Restarting::stop_process(const View& view, Outbox& out) {
  stop_within_step(out);
  cut_power(view, out);
}

void Restarting::stop_within_step(Outbox& out) {
  down_ = true;
  apply_to_queue(queued_, out);
  inject(out, effect_text(FaultEffect::crashed));
  process_.end(out);
}

void Restarting::cut_power(const View& view, Outbox& out) {
  if (state_ == RestartState::disk && std::exchange(powered_, false))
    command(view, DiskCommand::Action::power_off, out);
}

void Restarting::start_process(const View& view, Outbox& out) {
  down_ = false;
  renewed_ = true;
  if (state_ == RestartState::disk) {
    powered_ = true;
    inject(out, effect_text(FaultEffect::restarted_from_disk));
    return command(view, DiskCommand::Action::restart, out);
  }
  const bool keeps = state_ == RestartState::kept;
  inject(out, effect_text(keeps ? FaultEffect::restarted_with_state : FaultEffect::restarted_without_state));
  if (!keeps) replace_inner(another_inner());
  const bool resumes = std::exchange(started_, true) && keeps;
  forward(view, resumes ? Input(Restarted{}) : Input(Start{}), out);
}

void Restarting::command(const View& view, DiskCommand::Action action, Outbox& out) {
  DiskCommand sent;
  sent.action = action;
  const RecordPtr body = share(sent);
  forward(view, Message{kNobody, body}, out);
}

}  // namespace conclave
