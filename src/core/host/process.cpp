#include "core/host/process.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "core/assert.hpp"
#include "core/faults/fault_events.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/hosting/work_control.hpp"

namespace conclave {

namespace {

/// The `what` of a stop that finds its process down, and lengthens the downtime or loses more.
constexpr std::string_view kKeptDown = "kept down";

/// Ranks the restart states. The rank is greater for a state that leaves less.
int loss_of(RestartState state) {
  return state == RestartState::kept ? 0 : state == RestartState::disk ? 1 : 2;
}

FaultEffect restart_effect(RestartState state) {
  if (state == RestartState::kept) return FaultEffect::restarted_with_state;
  return state == RestartState::disk ? FaultEffect::restarted_from_disk : FaultEffect::restarted_without_state;
}

void report_stop(const StopPlan& plan, const FaultSources& source, std::string_view what, Outbox& out) {
  out.emit(FaultInjected{
      .behaviour = std::string(plan.name), .what = std::string(what), .message = {}, .count = 1, .source = source});
}

void control_process(WorkControl::Action action, const FaultSources& source, Outbox& out) {
  out.emit(WorkControl{.action = action, .key = {.layer = kWholeProcess}, .source = source});
}

/// A period has a length, so that the inbox is empty before the process restarts.
TimeWindow period_from(TimeWindow period, Time earliest) {
  if (period.from == kNever) return period;
  const Time from = std::max(period.from, earliest);
  return {from, std::max(period.until, from + Duration(1))};
}

const Record* sent_body(const Effect& effect) {
  if (const auto* send = std::get_if<Send>(&effect)) return send->body.get();
  const auto* transfer = std::get_if<Transfer>(&effect);
  return transfer ? transfer->body.get() : nullptr;
}

class RestartLayer final : public Layer {
 public:
  explicit RestartLayer(std::shared_ptr<const Process> process) : process_(std::move(process)) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const bool boots = std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input);
    if (!boots || process_->restart_state() == RestartState::kept) return forward(view, input, out);
    replace_inner(another_inner());
    forward(view, Start{}, out);
  }

 private:
  const std::shared_ptr<const Process> process_;
};

}  // namespace

void Process::add_stop(StopPlan plan, std::optional<std::uint32_t> entry, const LayerGate* gate) {
  if (!has_disk_ && plan.state == RestartState::disk) plan.state = RestartState::lost;
  FaultSources source;
  if (entry) source.add(*entry);
  const bool triggered = plan.when || plan.after || plan.after_write;
  const TimeWindow period = plan.next_period ? plan.next_period() : plan.period;
  StepTrigger after(plan.after);
  stops_.push_back({std::move(plan), source, gate, std::move(after), triggered, period});
}

bool Process::needs_restart_layer() const {
  return !has_disk_ &&
         std::ranges::any_of(stops_, [](const Entry& stop) { return stop.plan.state != RestartState::kept; });
}

void Process::attach(HostSockets& sockets) {
  std::erase_if(sockets_, [](const std::weak_ptr<HostSockets>& each) { return each.expired(); });
  sockets_.push_back(sockets.handle());
}

void Process::start(Time now) {
  std::ranges::stable_sort(stops_, {}, [](const Entry& stop) {
    const StopPlan& plan = stop.plan;
    return std::tuple(-loss_of(plan.state), !plan.loses_unsent, plan.name, plan.keeps, stop.period.from,
                      stop.period.until, plan.lasts);
  });

  for (Entry& stop : stops_) {
    while (stop.period.from != kNever && stop.period.until <= now)
      stop.period = stop.plan.next_period ? stop.plan.next_period() : TimeWindow{kNever, kNever};
    stop.begins_unseen = stop.period.from <= now;
    stop.period = period_from(stop.period, now);
  }
  update();
}

void Process::update() {
  next_alarm_ = kNever;
  down_until_ = paused_until_ = std::nullopt;
  has_triggers_ = false;
  for (const Entry& stop : stops_) {
    next_alarm_ = std::min(next_alarm_, stop.due());
    has_triggers_ = has_triggers_ || stop.awaits_trigger;
    std::optional<Time>& until = stop.pauses() ? paused_until_ : down_until_;
    if (stop.holds) until = std::max(until.value_or(kStartOfRun), stop.period.until);
  }
}

Process::State Process::state() const {
  if (down_until_ || host_off_until_) return State::down;
  return paused_until_ ? State::paused : State::up;
}

Process::Alarm Process::alarm_of(const Entry& stop, bool ends) const {
  const Time at = ends ? stop.period.until : stop.period.from;
  if (stop.pauses() || (!ends && stop.begins_unseen)) return {at};
  const auto position = static_cast<std::uint32_t>(&stop - stops_.data());
  return {at, TimerKey{.name = ends && !stop.plan.next_period ? 1u : 0u, .layer = height_ + 1 + position}};
}

std::vector<Process::Alarm> Process::alarms() const {
  std::vector<Alarm> all;
  for (const Entry& stop : stops_) {
    if (!stop.has_begun && stop.period.from != kNever) all.push_back(alarm_of(stop, false));
    if (stop.period.until != kNever && (stop.has_begun || !stop.plan.next_period)) all.push_back(alarm_of(stop, true));
  }
  return all;
}

Process::Alarm Process::ring(const View& view, Outbox& out) {
  CONCLAVE_ASSERT(next_alarm_ <= view.now);
  // Of the stops that begin together, the longest is first, so that it is the one that reports the crash.
  Entry& stop = *std::ranges::min_element(
      stops_, {}, [](const Entry& each) { return std::tuple(each.due(), each.has_begun, kNever - each.period.until); });
  const Alarm alarm = alarm_of(stop, stop.has_begun);
  if (stop.has_begun) {
    end(stop, out);
  } else {
    begin(stop, view, out);
  }
  return alarm;
}

void Process::begin(Entry& stop, const View& view, Outbox& out) {
  const bool applies = !stop.gate || !stop.gate->bypasses(view);
  if (applies && !stop.pauses() && changes_downtime(stop)) bring_down(stop, out);
  if (!applies && stop.plan.next_period) stop.period = {kNever, kNever};
  stop.has_begun = stop.period.from != kNever;
  stop.holds = applies;
  update();
}

void Process::end(Entry& stop, Outbox& out) {
  stop.has_begun = stop.holds = stop.begins_unseen = stop.is_prepared = false;
  stop.period = stop.plan.next_period ? period_from(stop.plan.next_period(), stop.period.until + Duration(1))
                                      : TimeWindow{kNever, kNever};
  update();
  restart_if_free(out);
}

/// A stop that changes nothing is not reported, so the run warns that it never triggered.
bool Process::changes_downtime(const Entry& stop) const {
  if (state() != State::down) return true;
  const StopPlan& plan = stop.plan;
  if (stop.loses_all_unsent() && !host_off_until_ && !(crash_ && crash_->lost_unsent)) return true;

  const Time until = std::max(down_until_.value_or(kStartOfRun), host_off_until_.value_or(kStartOfRun));
  if (until == kNever) return false;
  return stop.period.until > until || loss_of(plan.state) > loss_of(restart_state_) ||
         (plan.kind == StopPlan::Kind::power_failure && !(crash_ && crash_->lost_power));
}

void Process::bring_down(const Entry& stop, Outbox& out) {
  using Kind = StopPlan::Kind;
  const StopPlan& plan = stop.plan;
  if (stop.loses_all_unsent()) control_process(WorkControl::Action::lose_unsent, stop.source, out);

  // Observers must learn of a permanent crash, even if the process is down already.
  const bool crashes = !crash_ || (stop.period.until == kNever && crash_->until != kNever);
  report_stop(plan, stop.source, crashes ? effect_text(FaultEffect::crashed) : kKeptDown, out);

  if (!crash_) {
    control_process(WorkControl::Action::end_process, stop.source, out);
    crash_ = Crash{&stop, stop.period.until};
  }
  if (stop.period.until > crash_->until) {
    crash_->last = &stop;
    crash_->until = stop.period.until;
  }
  crash_->lost_power = crash_->lost_power || plan.kind == Kind::power_failure;
  crash_->lost_unsent = crash_->lost_unsent || stop.loses_all_unsent();

  must_boot_ = true;
  if (loss_of(plan.state) > loss_of(restart_state_)) restart_state_ = plan.state;
  if (plan.kind == Kind::crash) return;
  retract_writes();
  for (ProcessDisk* disk : disks_) disk->interrupt(plan, out);
}

void Process::restart_if_free(Outbox& out) {
  if (!crash_ || state() == State::down) return;
  const Entry& last = *crash_->last;
  report_stop(last.plan, last.source, effect_text(restart_effect(restart_state_)), out);
  control_process(WorkControl::Action::replace_process, last.source, out);
  crash_.reset();
  streams_closed_ = false;
}

void Process::switch_host_on(Outbox& out) {
  host_off_until_.reset();
  restart_if_free(out);
}

void Process::report_pause(Outbox& out) {
  CONCLAVE_ASSERT(state() == State::paused);
  if (pause_reported_until_ >= paused_until()) return;
  pause_reported_until_ = paused_until();
  const Entry& longest = *std::ranges::find_if(
      stops_, [this](const Entry& stop) { return stop.holds && stop.pauses() && stop.period.until == paused_until(); });
  report_stop(longest.plan, longest.source, effect_text(FaultEffect::paused), out);
}

void Process::note_step() {
  has_booted_ = true;
  must_boot_ = false;
  restart_state_ = RestartState::kept;
  unsent_.clear();
}

bool Process::watch(Entry& stop, const Effect& effect, Time begun, Time done) {
  if (!stop.awaits_trigger) return false;
  const StopPlan& plan = stop.plan;
  const Record* body = plan.when ? sent_body(effect) : nullptr;
  const bool cuts =
      body && plan.when->matches(*body) && (!plan.when->nth || plan.when->nth->contains(++stop.messages_met));
  const auto* written = emitted_as<DiskWritten>(effect);
  const std::optional<Duration> wait = stop.after.fires(effect);
  if (!cuts && !wait && !(written && written->write == plan.after_write)) return false;

  trigger(stop, std::max(done, begun + wait.value_or(Duration::zero())), !wait);
  return cuts;
}

void Process::trigger(Entry& stop, Time from, bool is_unseen) {
  stop.period = period_from({from, stop.plan.lasts ? from + *stop.plan.lasts : kNever}, from);
  stop.awaits_trigger = false;
  stop.begins_unseen = is_unseen;
}

bool Process::counts_writes() const {
  return std::ranges::any_of(stops_, [](const Entry& stop) { return stop.plan.after_write.has_value(); });
}

bool Process::has_power_failure() const {
  return std::ranges::any_of(stops_, [](const Entry& stop) { return stop.plan.kind == StopPlan::Kind::power_failure; });
}

bool Process::note_file_change(std::uint64_t write) {
  bool stops = false;
  for (Entry& stop : stops_)
    if (stop.awaits_trigger && stop.plan.after_write == write) stops = stop.file_changed = true;
  return stops;
}

void Process::retract_writes() {
  for (ProcessDisk* disk : disks_)
    for (RecordPtr& event : disk->retract_step()) retracted_events_.push_back(std::move(event));
}

void Process::finish_step(Time begun, Time done, Outbox& effects) {
  for (ProcessDisk* disk : disks_) disk->keep_step();
  if (!has_triggers_) return;

  for (Entry& stop : stops_)
    if (std::exchange(stop.file_changed, false)) trigger(stop, done, true);

  std::optional<std::size_t> cut;
  for (std::size_t i = 0; i < effects.effects().size(); i++) {
    const Effect& effect = effects.effects()[i];
    if (cut && !std::holds_alternative<Emit>(effect)) continue;
    for (Entry& stop : stops_)
      if (watch(stop, effect, begun, done)) cut = i;
  }
  if (cut) cut_off(effects, *cut);
  update();
}

void Process::prepare_stops(const View& view, Time done, Outbox& out) {
  for (Entry& stop : stops_) {
    if (!stop.plan.spares_last_step || stop.has_begun || stop.period.from > done) continue;
    if (stop.gate && stop.gate->bypasses(view)) continue;
    stop.is_prepared = true;
    if (stop.plan.loses_unsent) control_process(WorkControl::Action::lose_unsent, stop.source, out);
  }
}

void Process::abandon_step(Time begun, Time now, Outbox& effects) {
  cut_off(effects, 0);

  const std::set<RecordPtr> retracted(retracted_events_.begin(), retracted_events_.end());
  retracted_events_.clear();
  Outbox kept;
  for (const Effect& effect : effects.effects())
    if (!retracted.contains(std::get<Emit>(effect).event)) kept.put(effect);
  effects = std::move(kept);
  finish_step(begun, now, effects);
}

void Process::cut_off(Outbox& effects, std::size_t first) {
  Outbox kept;
  for (std::size_t i = 0; i < effects.effects().size(); i++) {
    const Effect& effect = effects.effects()[i];
    if (i < first || std::holds_alternative<Emit>(effect)) {
      kept.put(effect);
    } else if (const auto* send = std::get_if<Send>(&effect)) {
      unsent_.push_back(*send);
    }
  }
  effects = std::move(kept);
}

/// A crash stands for a dead host, so one among the stops keeps the host silent.
bool Process::is_killed() const {
  return down_until_ && !host_off_until_ && std::ranges::all_of(stops_, [](const Entry& stop) {
           return !stop.holds || stop.pauses() || stop.plan.kind == StopPlan::Kind::kill;
         });
}

void Process::close_streams(const View& view, Outbox& out) {
  if (!is_killed() || std::exchange(streams_closed_, true)) return;
  for (const std::weak_ptr<HostSockets>& each : sockets_)
    if (const auto sockets = each.lock()) sockets->close_all(view, unsent_, out);
}

void Process::answer(const View& view, const Message& message, Outbox& out) {
  const auto first = std::ranges::find_if(sockets_, [](const auto& each) { return !each.expired(); });
  if (first == sockets_.end()) return;
  const std::shared_ptr<HostSockets> sockets = first->lock();
  if (is_killed()) sockets->refuse(view, message, out);
  if (state() == State::paused && !must_boot_) sockets->acknowledge(view, message, out);
}

void Process::reset_streams(const View& view, const std::function<bool(AgentId)>& selects, Outbox& out) {
  for (const std::weak_ptr<HostSockets>& each : sockets_)
    if (const auto sockets = each.lock()) sockets->reset(view, selects, out);
}

StackPlan with_host_sockets(StackPlan plan, const std::shared_ptr<Process>& process) {
  plan.protocol = [make = std::move(plan.protocol), process](const Deployment& deployment) {
    std::unique_ptr<Protocol> protocol = make(deployment);
    if (auto* sockets = dynamic_cast<HostSockets*>(protocol.get())) process->attach(*sockets);
    return protocol;
  };
  return plan;
}

std::function<std::unique_ptr<Layer>(const Deployment&)> restart_layer(std::shared_ptr<const Process> process) {
  return [shared = std::move(process)](const Deployment&) {
    return std::unique_ptr<Layer>(std::make_unique<RestartLayer>(shared));
  };
}

}  // namespace conclave
