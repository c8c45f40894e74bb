#include "core/host/disk_layer.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/disk.hpp"
#include "core/faults/fault_events.hpp"
#include "core/host/disk_log.hpp"
#include "core/host/disk_section.hpp"
#include "core/host/disk_timers.hpp"
#include "core/host/process.hpp"
#include "core/hosting/applied_position.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/hosting/disk_request.hpp"
#include "core/hosting/file_host.hpp"
#include "core/hosting/work_control.hpp"

namespace conclave {

namespace {

/// The timers and the work of the instance inside a disk layer. The engine ends them at its own stops. It does not know
/// of a stop that a user's behaviour sends as a DiskCommand, so the layer must keep them from the next instance.
class AwaitedInputs {
 public:
  void track(const Effect& effect) {
    std::visit(Overload{[&](const SetTimer& set) { timers_.insert(set.key); },
                        [&](const CancelTimer& cancel) { timers_.erase(cancel.key); },
                        [&](const Compute& compute) { work_.insert(compute.key); },
                        [&](const Transfer& transfer) { work_.insert(transfer.key); }, [](const auto&) {}},
               effect);
  }

  /// Returns false if an instance that has ended asked for this input.
  bool take(const Input& input) {
    if (const auto* fired = std::get_if<TimerFired>(&input)) return timers_.erase(fired->key) > 0 || !has_ended_one_;
    const auto* work = std::get_if<WorkFinished>(&input);
    if (!work) return true;
    if (erase_one(orphaned_work_, work->key)) return false;
    erase_one(work_, work->key);
    return true;
  }

  void end_instance(Outbox& out) {
    for (const TimerKey key : timers_) out.cancel_timer(key);
    timers_.clear();
    orphaned_work_.merge(work_);
    has_ended_one_ = true;
  }

 private:
  static bool erase_one(std::multiset<WorkKey>& keys, WorkKey key) {
    const auto found = keys.find(key);
    if (found == keys.end()) return false;
    keys.erase(found);
    return true;
  }

  std::set<TimerKey> timers_;
  // A later instance may use the key of work whose end is still to be reported, so keys are counted.
  std::multiset<WorkKey> work_;
  std::multiset<WorkKey> orphaned_work_;
  bool has_ended_one_ = false;
};

class DiskLayer final : public Layer, public FileHost, public AppliedPositionStore, private ProcessDisk {
 public:
  DiskLayer(std::shared_ptr<const DiskSection> section, HostRebooted rebooted, std::shared_ptr<Process> owner,
            const Deployment& deployment)
      : section_(std::move(section)),
        rebooted_(std::move(rebooted)),
        owner_(std::move(owner)),
        self_(deployment.self),
        draws_(Stream(deployment.seed, "disk")
                   .child(deployment.roster.random_key(deployment.self))
                   .child(deployment.instance)) {
    if (owner_) owner_->attach(*this);
  }
  DiskLayer(const DiskLayer&) = delete;
  DiskLayer& operator=(const DiskLayer&) = delete;
  ~DiskLayer() override {
    if (owner_) owner_->detach(*this);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (const auto* command = message && message->from == kNobody ? message->body->as<DiskCommand>() : nullptr) {
      obey(view, *command, out);
    } else if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)) {
      boot(view, input, out);
    } else if (pending_.take(input) && commanded_stops_ == 0) {
      run(view, input, out);
    }
    end_step(out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name == kNotify) {
      notify(view, out);
    } else if (stalls_ > 0) {
      block(view, out);
    } else {
      finish_flush(view, out);
    }
    end_step(out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* emit = std::get_if<Emit>(&wanted);
    if (const auto* request = emit ? emit->event->as<DiskRequest>() : nullptr) return execute(view, *request, out);
    if (const auto* control = emitted_as<WorkControl>(wanted); control && holds_transfer(*control))
      return hold(wanted, out);

    const auto* send = std::get_if<Send>(&wanted);
    if (send && send->body == process_.unheld) {
      process_.unheld = nullptr;
      return out.put(wanted);
    }

    if (send || std::holds_alternative<Transfer>(wanted)) {
      hold(wanted, out);
    } else {
      let_out(wanted, out);
    }
  }

 private:
  enum Alarm : std::uint32_t { kFlushed, kNotify };
  static_assert(kNotify + 1 == kDiskTimerNames);
  enum Draws : std::uint64_t { kSyncTimes, kLosses };

  /// A sync in progress.
  struct Flush {
    std::uint64_t through;
    Time requested;
    Duration takes;
    std::optional<Time> blocked_since{};
  };
  /// Something that waits until the write with this number is durable.
  template <class What>
  struct Waiting {
    std::uint64_t through;
    What what;
  };
  /// The disk's own state that dies with the process.
  struct Volatile {
    std::optional<Flush> flush;
    std::optional<Time> requested;  ///< the first request that the flush in progress does not cover
    std::uint64_t barrier = 0;      ///< the last write before the latest barrier
    std::deque<Waiting<Effect>> held;
    std::deque<Waiting<WorkKey>> syncs;
    RecordPtr unheld;
  };

  std::span<const RecordPtr> recovered() const override { return recovered_; }
  std::uint64_t restarts() const override { return restarts_; }
  std::size_t records() const override { return log_.size(); }
  AppliedPosition applied_position() const override { return applied_; }
  void record_applied(AppliedPosition position) const override { applied_ = std::max(applied_, position); }
  bool counts_writes() const override { return owner_ && owner_->counts_writes(); }
  Change count_change() const override {
    file_changes_++;
    return {file_changes_, owner_ && owner_->note_file_change(file_changes_)};
  }

  bool can_lose_power() const override {
    return (owner_ && owner_->has_power_failure()) || rebooted_(self_, kStartOfRun, kNever);
  }
  bool syncs_take_time() const override {
    return section_->sync > Duration::zero() || section_->jitter || section_->bandwidth || stalls_ > 0 ||
           !slowdowns_.empty();
  }
  void attach(std::unique_ptr<UnsyncedFiles> files) const override { files_ = std::move(files); }

  void keep_step() override {
    written_before_step_.reset();
    step_events_.clear();
  }

  std::vector<RecordPtr> retract_step() override {
    if (const auto kept = std::exchange(written_before_step_, std::nullopt)) log_.retract(*kept);
    return std::exchange(step_events_, {});
  }

  void emit_with_writes(const RecordPtr& event, Outbox& out) {
    if (owner_) step_events_.push_back(event);
    out.put(Emit{event});
  }

  void run(const View& view, const Input& input, Outbox& out) {
    View inner = view;
    inner.disk = this;
    forward(inner, input, out);
    process_.unheld = nullptr;
  }

  void execute(const View& view, const DiskRequest& request, Outbox& out) {
    using Operation = DiskRequest::Operation;
    switch (request.operation) {
      case Operation::write: return write(request.record, out);
      case Operation::compact: return note_write("snapshot", log_.replace(request.snapshot), out);
      case Operation::emit_held: return hold(Emit{request.record}, out);
      case Operation::emit_with_writes: return emit_with_writes(request.record, out);
      case Operation::send_unheld: process_.unheld = request.record; return;
      case Operation::barrier: process_.barrier = log_.written(); break;
      case Operation::sync:
        if (request.key) process_.syncs.push_back({log_.written(), *request.key});
        break;
    }

    const std::uint64_t covered = process_.flush ? process_.flush->through : log_.synced();
    if (log_.written() > covered && !process_.requested) process_.requested = view.now;
  }

  void write(const RecordPtr& record, Outbox& out) {
    if (const auto* data = record->as<FileData>()) return log_.write_file_data(data->bytes);
    note_write(record->type->name, log_.append(record), out);
  }

  void note_write(std::string_view what, std::uint64_t bytes, Outbox& out) {
    if (!written_before_step_) written_before_step_ = log_.written() - 1;
    emit_with_writes(share(DiskWritten{.write = log_.written(), .what = std::string(what), .bytes = bytes}), out);
  }

  void hold(const Effect& effect, Outbox& out) {
    if (process_.barrier <= log_.synced()) return let_out(effect, out);
    process_.held.push_back({process_.barrier, effect});
  }

  void let_out(const Effect& effect, Outbox& out) {
    pending_.track(effect);
    out.put(effect);
  }

  /// A cancellation must not overtake its transfer.
  bool holds_transfer(const WorkControl& control) const {
    return control.action == WorkControl::Action::cancel &&
           std::ranges::any_of(process_.held, [&](const Waiting<Effect>& held) {
             const auto* transfer = std::get_if<Transfer>(&held.what);
             return transfer && control.covers(transfer->key);
           });
  }

  /// A flush starts at the end of a step, so that it covers all writes of that step.
  void end_step(Outbox& out) {
    if (!process_.syncs.empty() && process_.syncs.front().through <= log_.synced())
      out.set_timer(timer(kNotify), Duration::zero());

    if (process_.flush || !process_.requested) return;
    const Duration takes =
        slowed(section_->sync_time(log_.unsynced_bytes(), draws_.child(kSyncTimes).child(flushes_++)));
    process_.flush = Flush{log_.written(), *process_.requested, takes};
    process_.requested.reset();
    start_flush(*process_.flush, out);
  }

  Duration slowed(Duration takes) const {
    for (const DiskCommand::Slowdown& slowdown : slowdowns_) {
      const double ns = static_cast<double>(takes.count()) * slowdown.factor.value();
      takes = Duration(static_cast<std::int64_t>(std::min(ns, static_cast<double>(kLongestDuration.count()))));
      takes = std::min(takes + slowdown.by, kLongestDuration);
    }
    return takes;
  }

  void start_flush(const Flush& flush, Outbox& out) {
    const RecordPtr started = share(DiskSyncStarted{.through = flush.through});
    if (written_before_step_) {
      emit_with_writes(started, out);
    } else {
      out.put(Emit{started});
    }

    if (flush.blocked_since) return out.emit(DiskBlocked{.through = flush.through});
    out.set_timer(timer(kFlushed), flush.takes);
  }

  void block(const View& view, Outbox& out) {
    if (!process_.flush) return;
    process_.flush->blocked_since = view.now;
    out.emit(DiskBlocked{.through = process_.flush->through});
  }

  void finish_flush(const View& view, Outbox& out) {
    if (!process_.flush) return;
    const Flush flush = *process_.flush;
    process_.flush.reset();

    out.emit(DiskSynced{.through = flush.through,
                        .writes = flush.through - log_.synced(),
                        .took = flush.takes + (view.now - flush.blocked_since.value_or(view.now)),
                        .waited = view.now - flush.requested,
                        .released = held_messages(flush.through)});

    log_.sync(flush.through);
    for (auto& held = process_.held; !held.empty() && held.front().through <= flush.through; held.pop_front())
      let_out(held.front().what, out);
    notify(view, out);
  }

  std::uint64_t held_messages(std::uint64_t through) const {
    return static_cast<std::uint64_t>(std::ranges::count_if(process_.held, [through](const Waiting<Effect>& held) {
      return held.through <= through && !std::holds_alternative<Emit>(held.what);
    }));
  }

  /// Syncs that the protocol requests in these steps are reported in a later one.
  void notify(const View& view, Outbox& out) {
    auto& syncs = process_.syncs;
    for (std::size_t left = syncs.size(); left > 0 && syncs.front().through <= log_.synced(); left--) {
      const WorkKey key = syncs.front().what;
      syncs.pop_front();
      run(view, WorkFinished{key, true}, out);
    }
  }

  void obey(const View& view, const DiskCommand& command, Outbox& out) {
    using Action = DiskCommand::Action;
    switch (command.action) {
      case Action::kill: return stop_on_command(std::nullopt, out);
      case Action::power_off: return stop_on_command(command.keeps ? *command.keeps : random_prefix(), out);
      case Action::restart:
        CONCLAVE_ASSERT(commanded_stops_ > 0);
        if (--commanded_stops_ == 0) recover(view, out);
        return;
      case Action::slow_down: slowdowns_.push_back(command.slowdown); return;
      case Action::speed_up:
        CONCLAVE_ASSERT(std::ranges::count(slowdowns_, command.slowdown) > 0);
        slowdowns_.erase(std::ranges::find(slowdowns_, command.slowdown));
        return;
      case Action::stall: stalls_++; return;
      case Action::resume:
        CONCLAVE_ASSERT(stalls_ > 0);
        if (--stalls_ == 0 && process_.flush && process_.flush->blocked_since) finish_flush(view, out);
        return;
    }
  }

  void stop_on_command(std::optional<std::uint64_t> keeps, Outbox& out) {
    commanded_stops_++;
    stop(keeps, out);
    pending_.end_instance(out);
    out.cancel_timer(timer(kFlushed));
    out.cancel_timer(timer(kNotify));
  }

  std::uint64_t unsynced_writes() { return files_ ? files_->writes() : log_.unsynced(); }
  std::uint64_t random_prefix() {
    return Random(draws_.child(kLosses).child(failures_++)).below(unsynced_writes() + 1);
  }

  void interrupt(const StopPlan& cause, Outbox& out) override {
    if (cause.kind == StopPlan::Kind::kill) return stop(std::nullopt, out);
    stop(cause.keeps ? *cause.keeps : random_prefix(), out);
  }

  /// The input is Start or Restarted, and no timer is pending. An outage since the last one was a power failure.
  void boot(const View& view, const Input& input, Outbox& out) {
    const Time since = std::exchange(last_boot_, view.now);
    const bool rebooted = std::holds_alternative<Restarted>(input) && rebooted_(view.self, since, view.now);
    const RestartState state = owner_ ? owner_->restart_state() : RestartState::kept;

    if (std::holds_alternative<Restarted>(input)) pending_ = {};
    if (rebooted) stop(random_prefix(), out);
    if (state == RestartState::lost) log_ = {};
    if (commanded_stops_ > 0) return;

    if (state == RestartState::lost) return start_empty(view, out);
    if (rebooted && state == RestartState::kept)
      out.emit(FaultInjected{.behaviour = std::string(kPowerFailure),
                             .what = std::string(kRecoveredFromDisk),
                             .message = {},
                             .source = FaultSources()});
    if (rebooted || state == RestartState::disk) return recover(view, out);
    if (process_.flush) start_flush(*process_.flush, out);
    run(view, input, out);
  }

  void start_empty(const View& view, Outbox& out) {
    process_ = {};
    restarts_ = 0;
    applied_ = {};
    replace_inner(another_inner());
    run(view, Start{}, out);
  }

  /// Ends the process. With `keeps` the power fails as well.
  void stop(std::optional<std::uint64_t> keeps, Outbox& out) {
    const std::uint64_t unsynced = unsynced_writes();
    out.emit(DiskInterrupted{.unsynced = unsynced,
                             .lost = unsynced - std::min(unsynced, keeps.value_or(unsynced)),
                             .held = held_messages(log_.written())});
    if (keeps) log_.lose_power(*keeps);
    if (keeps && files_) files_->lose_power(*keeps);
    process_ = {};
  }

  void recover(const View& view, Outbox& out) {
    restarts_++;
    replace_inner(another_inner());
    recovered_ = log_.read();
    out.emit(DiskRecovered{.records = recovered_.size()});
    run(view, Start{}, out);
    recovered_ = {};
  }

  const std::shared_ptr<const DiskSection> section_;
  const HostRebooted rebooted_;
  const std::shared_ptr<Process> owner_;  ///< null if the agent has no stops
  const AgentId self_;
  const Stream draws_;
  DiskLog log_;
  mutable std::unique_ptr<UnsyncedFiles> files_;  ///< null unless the protocol has attached its own files
  mutable AppliedPosition applied_;
  Volatile process_;
  AwaitedInputs pending_;
  std::vector<DiskCommand::Slowdown> slowdowns_;
  std::vector<RecordPtr> recovered_;   ///< The records during the Start of a recovery.
  Time last_boot_;                     ///< the latest Start or Restarted
  std::uint32_t stalls_ = 0;           ///< The number of faults that stall the disk.
  std::uint32_t commanded_stops_ = 0;  ///< the commands kill and power_off whose restart is still to come
  std::uint64_t restarts_ = 0;
  std::uint64_t flushes_ = 0;
  std::uint64_t failures_ = 0;
  mutable std::uint64_t file_changes_ = 0;
  std::optional<std::uint64_t> written_before_step_;  ///< set once the step in progress has written
  std::vector<RecordPtr> step_events_;                ///< The events that are lost with the writes of the step.
};

struct DiskLayerMaker {
  std::shared_ptr<const DiskSection> section;
  HostRebooted rebooted;
  std::shared_ptr<Process> process;

  std::unique_ptr<Layer> operator()(const Deployment& deployment) const {
    return std::make_unique<DiskLayer>(section, rebooted, process, deployment);
  }
};

}  // namespace

MakeLayer disk_layer(std::shared_ptr<const DiskSection> section, HostRebooted rebooted,
                     std::shared_ptr<Process> process) {
  return DiskLayerMaker{std::move(section), std::move(rebooted), std::move(process)};
}

std::uint32_t disk_layer_depth(const StackPlan& plan) {
  for (std::uint32_t inside = 0; inside < plan.layers.size(); inside++)
    if (plan.layers[inside].target<DiskLayerMaker>()) return inside + 1;
  return 0;
}

}  // namespace conclave
