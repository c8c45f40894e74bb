#include "unit/lab/timed_process.hpp"

#include <utility>

namespace conclave::lab {

void TimedProcess::step(const View& view, const Input& input, Outbox& out) {
  const bool reboots = std::holds_alternative<Restarted>(input);
  if (std::holds_alternative<Start>(input)) process_->start(view.now);
  if (reboots) {
    inbox_.clear();
    alarms_.clear();
    timers_.clear();
    work_.clear();
    orphaned_work_.clear();
    process_->switch_host_off(view.now);
  }
  ring_alarms(view, out);
  if (reboots) process_->switch_host_on(out);
  set_alarms(view, out);
  queue(input);
  work_off(view, out);
}

void TimedProcess::ring_alarms(const View& view, Outbox& out) {
  while (process_->next_alarm() <= view.now) {
    process_->ring(view, out);
    if (process_->state() != Process::State::down) continue;
    for (const TimerKey key : std::exchange(timers_, {})) out.cancel_timer(key);
    orphaned_work_.merge(work_);
    inbox_.clear();
  }
}

void TimedProcess::set_alarms(const View& view, Outbox& out) {
  for (const auto& [at, timer] : process_->alarms()) {
    const TimerKey key =
        timer.value_or(TimerKey{.layer = kLayersMax, .id = static_cast<std::uint64_t>(nanoseconds(at))});
    if (std::exchange(alarms_[key], at) != at) out.set_timer(key, at - view.now);
  }
}

void TimedProcess::queue(const Input& input) {
  const auto* ended = std::get_if<WorkFinished>(&input);
  if (ended && (orphaned_work_.extract(ended->key) || !work_.extract(ended->key))) return;
  if (process_->state() == Process::State::down) return;
  match(
      input,
      [&](const Message& message) {
        inbox_.emplace_back(KeptMessage{message.from, message.body});
      },
      [&](const TimerFired& fired) {
        if (timers_.contains(fired.key)) inbox_.emplace_back(fired);
      },
      [&](const Request& request) { inbox_.emplace_back(request); },
      [&](const WorkFinished& work) { inbox_.emplace_back(work); });
}

void TimedProcess::work_off(const View& view, Outbox& out) {
  while (process_->state() == Process::State::up && (process_->must_boot() || !inbox_.empty())) {
    if (process_->must_boot()) {
      run(view, process_->boot_input(), out);
      continue;
    }
    const Waiting next = std::move(inbox_.front());
    inbox_.pop_front();
    if (const auto* fired = std::get_if<TimerFired>(&next)) timers_.erase(fired->key);
    std::visit(Overload{[&](const KeptMessage& kept) {
                          run(view, Message{kept.from, kept.body}, out);
                        },
                        [&](const auto& other) { run(view, other, out); }},
               next);
  }
  if (process_->state() == Process::State::paused && (process_->must_boot() || !inbox_.empty()))
    process_->report_pause(out);
}

void TimedProcess::run(const View& view, const Input& input, Outbox& out) {
  Outbox effects;
  stack_->step(view, input, effects);
  out.spend(effects.spent());
  process_->note_step();
  process_->finish_step(view.now, view.now, effects);
  // A timer that is cancelled or set again while its expiry waits does not fire for that expiry.
  const auto withdraw = [this](TimerKey key) {
    timers_.erase(key);
    std::erase_if(inbox_, [key](const Waiting& each) {
      const auto* fired = std::get_if<TimerFired>(&each);
      return fired && fired->key == key;
    });
  };
  for (const Effect& effect : effects.effects()) {
    std::visit(Overload{[&](const SetTimer& set) {
                          withdraw(set.key);
                          timers_.insert(set.key);
                        },
                        [&](const CancelTimer& cancel) { withdraw(cancel.key); },
                        [&](const Compute& compute) { work_.insert(compute.key); },
                        [&](const Transfer& transfer) { work_.insert(transfer.key); }, [](const auto&) {}},
               effect);
    out.put(effect);
  }
  ring_alarms(view, out);
  set_alarms(view, out);
}

}  // namespace conclave::lab
