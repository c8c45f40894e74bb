#include "faults/behaviours/disk/disk_fault.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/faults/delay_effects.hpp"
#include "core/faults/fault_events.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/hosting/work_control.hpp"

namespace conclave {

namespace {

/// The host of a killed process goes on sending.
bool disk_fault_loses_queue(const DiskFaultOptions& options, const DiskCommand& begin) {
  return loses_queue(options.queued, begin.action == DiskCommand::Action::kill);
}

bool disk_fault_spares_step(const DiskFaultOptions& options) {
  return spares_step(options.queued, follows_step(options.after) || options.after_write);
}

}  // namespace

namespace {

/// The engine applies such a fault. It stays a layer only if a user's behaviour has no trait that says what it is.
bool ends_process(DiskCommand::Action action) {
  return action == DiskCommand::Action::kill || action == DiskCommand::Action::power_off;
}

/// The action that undoes one that begins a fault. Other actions are returned unchanged.
DiskCommand::Action ending_of(DiskCommand::Action action) {
  using Action = DiskCommand::Action;
  if (ends_process(action)) return Action::restart;
  return action == Action::stall ? Action::resume : action == Action::slow_down ? Action::speed_up : action;
}

bool begins_other_fault(const Input& input) {
  const auto* message = std::get_if<Message>(&input);
  const auto* sent = message && message->from == kNobody ? message->body->as<DiskCommand>() : nullptr;
  return sent && ending_of(sent->action) != sent->action;
}

}  // namespace

TimeWindow DiskFaultOptions::window() const {
  if (!at) return {when || after_write || after ? kStartOfRun : kNever, kNever};
  return {Time(*at), until ? Time(*until) : lasts ? Time(*at + *lasts) : kNever};
}

void DiskFaultOptions::check(std::string_view name, bool must_end, const Value& written,
                             Diagnostics& diagnostics) const {
  const int triggers = (at ? 1 : 0) + (when ? 1 : 0) + (after_write ? 1 : 0) + (after ? 1 : 0);
  if (triggers != 1)
    diagnostics.error(written.at, fmt::format("`{}` has {} beginning", name, triggers == 0 ? "no" : "more than one"),
                      "expected one of `at: 2s`, `when: { view: 2 }`, `after` and `after_write: 10`");
  if (until && (lasts || (triggers == 1 && !at)))
    diagnostics.error(written.find("until")->at, "`until` goes only with `at`, and not with `lasts`",
                      "expected how long the fault lasts, such as `lasts: 1s`");
  if (must_end && !until && !lasts)
    diagnostics.error(written.at, fmt::format("`{}` has no end", name),
                      "expected `until: 3s` or `lasts: 1s`; for an agent that never restarts, use `crash`");
}

DiskFault::DiskFault(std::string_view name, const Deployment& deployment, const DiskFaultOptions& options,
                     DiskCommand begin)
    : Behaviour(name, deployment, {{}, {}, Probability::of(1), options.when}),
      catalog_name_(name),
      options_(options),
      begin_(std::move(begin)),
      trigger_(options.after),
      period_(options.at ? options.window() : TimeWindow{kNever, kNever}) {}

std::optional<StopPlan> DiskFault::stop_plan() const {
  if (!ends_process(begin_.action)) return std::nullopt;
  const bool kills = begin_.action == DiskCommand::Action::kill;
  return StopPlan{.name = catalog_name_,
                  .kind = kills ? StopPlan::Kind::kill : StopPlan::Kind::power_failure,
                  .state = RestartState::disk,
                  .keeps = begin_.keeps,
                  .loses_unsent = disk_fault_loses_queue(options_, begin_),
                  .spares_last_step = disk_fault_spares_step(options_),
                  .period = period_,
                  .when = options_.when,
                  .after = options_.after,
                  .after_write = options_.after_write,
                  .lasts = options_.lasts};
}

void DiskFault::on_input(const View& view, const Input& input, Outbox& out) {
  const bool starts = std::holds_alternative<Start>(input);
  const bool restarts = std::holds_alternative<Restarted>(input);
  if (starts && view.now >= period_.until) phase_ = Phase::over;  // This disk did not exist at that time.
  if (starts || restarts) set_alarms(view, out);

  // The disk must learn that its timers are gone before a recovery sets new ones. So a fault that is overdue at a
  // restart begins before the disk gets that input, and ends after it.
  if (begins_other_fault(input)) return forward(view, input, out);
  if (restarts) {
    begin_if_due(view, out);
  } else {
    advance(view, out);
  }
  forward(view, input, out);
  advance(view, out);
}

void DiskFault::on_timer(const View& view, TimerKey, Outbox& out) {
  advance(view, out);
}

void DiskFault::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  const std::optional<Duration> wait = trigger_.fires(wanted);
  if (phase_ == Phase::before && (wait || triggers(view, wanted))) {
    phase_ = Phase::triggered;
    const Time from = view.now + wait.value_or(Duration::zero());
    period_ = {from, options_.lasts ? from + *options_.lasts : kNever};
    set_alarms(view, out);
  }

  const bool cuts_off = phase_ == Phase::triggered && options_.when && ends_process(begin_.action);
  if (!cuts_off || !outgoing(view, wanted)) out.put(wanted);
}

bool DiskFault::triggers(const View& view, const Effect& wanted) {
  if (options_.when) {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    return message && strikes(view, *message->body);
  }
  const auto* emit = std::get_if<Emit>(&wanted);
  const auto* written = emit ? emit->event->as<DiskWritten>() : nullptr;
  return written && written->write == options_.after_write;
}

void DiskFault::set_alarms(const View& view, Outbox& out) const {
  if (view.now < period_.from && period_.from != kNever) out.set_timer(timer(kBegin), period_.from - view.now);
  if (view.now < period_.until && period_.until != kNever) out.set_timer(timer(kEnd), period_.until - view.now);
}

void DiskFault::begin_if_due(const View& view, Outbox& out) {
  if (phase_ >= Phase::active || view.now < period_.from) return;
  phase_ = Phase::active;
  if (ends_process(begin_.action) && disk_fault_loses_queue(options_, begin_) && !disk_fault_spares_step(options_))
    out.emit(WorkControl{.action = WorkControl::Action::lose_unsent});
  const bool stalls = begin_.action == DiskCommand::Action::stall;
  inject(out, ends_process(begin_.action) ? effect_text(FaultEffect::crashed) : stalls ? "stalled" : kDiskSlowed);
  command(view, begin_, out);
}

void DiskFault::advance(const View& view, Outbox& out) {
  begin_if_due(view, out);
  if (phase_ == Phase::active && view.now >= period_.until) {
    phase_ = Phase::over;
    inject(out, ends_process(begin_.action) ? effect_text(FaultEffect::restarted_from_disk) : "resumed");
    DiskCommand end = begin_;
    end.action = ending_of(begin_.action);
    command(view, end, out);
  }
}

void DiskFault::command(const View& view, const DiskCommand& sent, Outbox& out) {
  const RecordPtr body = share(sent);
  forward(view, Message{kNobody, body}, out);
}

}  // namespace conclave
