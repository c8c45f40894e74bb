// The state of one agent's process: up, paused or down. It combines the agent's stops and the outages of its host.
//
//   - The process is down while any stop holds it down, or while its host is off. It restarts once, with the least
//     state that any of those stops leaves.
//   - Otherwise it is paused while any pause lasts.
//   - At one instant, stops begin before others end, and before the agent takes any input. A step that would end at
//     that instant is lost. No result depends on the order in which stops were added.
//   - A lost step sends nothing and sets no timer. It writes nothing either, unless `state: kept` keeps its writes with
//     its memory. Its other events are recorded at the time of the stop.
//   - A stop with `when` or `after` begins no earlier than the end of the step that triggers it. It sees the messages
//     that the agent's other behaviours have let through, and counts them across restarts.
//   - A stop that spares its step loses the earlier messages before that step sends its own.
//   - A trace has one `crashed` and one `recovered` for each downtime. A stop that finds the process down reports
//     `kept down` if it lengthens the downtime or loses more, or `crashed` if it is permanent.
//   - A process that restarts during a pause takes its first step afterwards.
//   - Twins are one process, and stop together.
//   - A restart without state replaces the protocol and the layers of the stack. The behaviours around them continue,
//     and get `Restarted`. A behaviour that is placed inside a layer is replaced with it.
//
// A driver calls ring() at each alarm, and applies the new state to the inbox, the timers and the step in progress
// (engine/mechanics_stops.hpp). The process is outside the agent's stack, so no restart replaces a stop or its trigger.
//
// A stop is no layer, because a layer acts only when its agent takes an input. A crashed agent would then finish its
// step, pay for the inputs that it ignores, and leave its inbox to the next process. The engine and the test drivers
// use this same class. After a restart, the disk layer, or a small layer in its place, replaces the instance. An agent
// with stops takes no votes in batches.
//
// An input for a process that is down is recorded, as `delivered` or `requested`.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/groups/stack.hpp"
#include "core/hosting/host_sockets.hpp"
#include "host/stop.hpp"

namespace conclave {

/// The `key.layer` of a WorkControl that covers all layers.
inline constexpr std::uint32_t kWholeProcess = kLayersMax + 1;

/// A disk, as the stops of its process see it.
class ProcessDisk {
 public:
  /// The process has been killed, or the power has failed.
  virtual void interrupt(const StopPlan& stop, Outbox& out) = 0;
  /// The writes so far belong to steps that have ended.
  virtual void keep_step() = 0;
  /// Undoes the writes since then, and returns the events that are lost with them.
  virtual std::vector<RecordPtr> retract_step() = 0;

 protected:
  ProcessDisk() = default;
  ~ProcessDisk() = default;
};

class Process {
 public:
  enum class State : std::uint8_t { up, paused, down };
  /// The beginning or the end of a stop.
  struct Alarm {
    Time at = kNever;
    std::optional<TimerKey> timer{};  ///< The key under which a trace records the alarm, if it does.
  };

  explicit Process(bool has_disk) : has_disk_(has_disk) {}
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Building the agent.

  /// `entry` is the stop's position in the scenario's `faults`. A stop has no effect if the gate, which may be null,
  /// bypasses it when it begins. Requires that the process has not started.
  void add_stop(StopPlan plan, std::optional<std::uint32_t> entry, const LayerGate* gate);
  /// Says how many layers the stack has. The keys of alarms count on from there.
  void set_height(std::uint32_t layers) { height_ = layers; }
  /// True if a restart can need a new instance, although there is no disk layer to make it.
  bool needs_restart_layer() const;
  void attach(ProcessDisk& disk) { disks_.push_back(&disk); }
  void detach(ProcessDisk& disk) { std::erase(disks_, &disk); }
  void attach(HostSockets& sockets);

  // Changes. Each appends the events and the WorkControl records that report it.

  /// The agent starts. Stops that are over by now have no effect, and those in progress are due.
  void start(Time now);
  Time next_alarm() const { return next_alarm_; }
  /// The alarms that are known by now, in the order of the stops.
  std::vector<Alarm> alarms() const;
  /// Applies the next alarm, and returns it. Requires that it is due.
  Alarm ring(const View& view, Outbox& out);
  void switch_host_off(Time until) {
    host_off_until_ = until;
    must_boot_ = true;
  }
  void switch_host_on(Outbox& out);
  /// Reports a pause, which counts as a fault only once something waits for its end. Requires State::paused.
  void report_pause(Outbox& out);
  /// Shows the triggers the effects of a step that ends at `done`. Removes those that a crash before a message cuts
  /// off. Afterwards an alarm may be due at `done`.
  void finish_step(Time begun, Time done, Outbox& effects);
  /// Prepares the stops that spare the step which ends at `done`. Call it after finish_step(), and execute `out` before
  /// the effects of that step.
  void prepare_stops(const View& view, Time done, Outbox& out);
  /// Undoes the writes of the step in progress, if there is one, because the memory that goes with them is lost.
  void retract_writes();
  /// Removes all effects of a step but its events, which describe state that a restart may keep. The events of
  /// retracted writes are removed too.
  void abandon_step(Time begun, Time now, Outbox& effects);
  /// The step in progress has made this change to the agent's own files. Returns true if that triggers a stop, which
  /// begins when the step ends.
  bool note_file_change(std::uint64_t write);

  // The state.

  State state() const;
  /// Whether a stop has `after_write`.
  bool counts_writes() const;
  bool has_power_failure() const;
  /// True if one of its stops loses the messages that have not left.
  bool may_lose_unsent() const {
    return std::ranges::any_of(stops_, [](const Entry& stop) { return stop.plan.loses_unsent; });
  }
  /// True from prepare_stops() until the end of a stop that spares the last step.
  bool spares_last_step() const { return std::ranges::any_of(stops_, &Entry::is_prepared); }
  /// False if no stop can begin up to this time.
  bool may_stop_by(Time time) const { return has_triggers_ || next_alarm_ <= time; }
  bool has_pause() const { return paused_until_.has_value(); }
  /// Requires has_pause().
  Time paused_until() const { return *paused_until_; }
  bool has_ended_for_good() const { return down_until_ == kNever; }
  /// True if the next input must be that of boot_input().
  bool must_boot() const { return must_boot_; }
  Input boot_input() const { return has_booted_ ? Input(Restarted{}) : Input(Start{}); }
  /// What the stack has at that input. Unless it is `kept`, the disk layer or the restart layer makes a new instance.
  RestartState restart_state() const { return restart_state_; }
  /// The stack has handled an input.
  void note_step();

  // The host's part in streams (core/hosting/host_sockets.hpp).

  bool has_sockets() const { return !sockets_.empty(); }
  /// Closes the streams, if the host has just become responsible for those of a killed process.
  void close_streams(const View& view, Outbox& out);
  /// Answers a message that the process cannot take, unless the host is silent.
  void answer(const View& view, const Message& message, Outbox& out);
  void reset_streams(const View& view, const std::function<bool(AgentId)>& selects, Outbox& out);

 private:
  struct Entry {
    StopPlan plan;
    FaultSources source;
    const LayerGate* gate;
    StepTrigger after;
    bool awaits_trigger;
    TimeWindow period;  ///< The present period, or the next one.
    bool has_begun = false;
    bool holds = false;          ///< it has begun, and its gate has let it apply
    bool begins_unseen = false;  ///< its beginning is part of a step or of the start, so it has no timer event
    bool file_changed = false;   ///< the step in progress has made the change of its `after_write`
    bool is_prepared = false;    ///< it spares the last step, and has lost the earlier messages if it loses any
    std::uint64_t messages_met = 0;

    Time due() const { return has_begun ? period.until : period.from; }
    bool pauses() const { return plan.kind == StopPlan::Kind::pause; }
    bool loses_all_unsent() const { return plan.loses_unsent && !is_prepared; }
  };

  Alarm alarm_of(const Entry& stop, bool ends) const;
  void begin(Entry& stop, const View& view, Outbox& out);
  void end(Entry& stop, Outbox& out);
  bool changes_downtime(const Entry& stop) const;
  void bring_down(const Entry& stop, Outbox& out);
  void restart_if_free(Outbox& out);
  /// Returns true if the stop begins before this effect.
  static bool watch(Entry& stop, const Effect& effect, Time begun, Time done);
  static void trigger(Entry& stop, Time from, bool is_unseen);
  void cut_off(Outbox& effects, std::size_t first);
  bool is_killed() const;
  void update();

  const bool has_disk_;
  std::uint32_t height_ = 0;
  std::vector<Entry> stops_;                         ///< from start() on, ordered by their content
  std::vector<ProcessDisk*> disks_;                  ///< Twins have one disk each.
  std::vector<std::weak_ptr<HostSockets>> sockets_;  ///< Twins have their own sockets too.

  // These follow from the stops.
  Time next_alarm_ = kNever;
  std::optional<Time> down_until_;
  std::optional<Time> paused_until_;
  bool has_triggers_ = false;

  std::optional<Time> host_off_until_;
  Time pause_reported_until_ = kStartOfRun;
  bool has_booted_ = false;
  bool must_boot_ = true;
  RestartState restart_state_ = RestartState::kept;

  /// A downtime that has been reported as a crash.
  struct Crash {
    const Entry* last;  ///< the stop that ends it
    Time until;
    bool lost_power = false;
    bool lost_unsent = false;
  };
  std::optional<Crash> crash_;
  bool streams_closed_ = false;
  std::vector<Send> unsent_;                 ///< The messages that the last step did not send.
  std::vector<RecordPtr> retracted_events_;  ///< The retracted events of the step in progress.
};

/// The plan whose protocols show their streams to the process.
StackPlan with_host_sockets(StackPlan plan, const std::shared_ptr<Process>& process);

/// The layer that replaces everything inside it at a restart without state. It takes the place of a disk layer.
std::function<std::unique_ptr<Layer>(const Deployment&)> restart_layer(std::shared_ptr<const Process> process);

}  // namespace conclave
