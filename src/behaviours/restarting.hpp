// The base of the behaviours that end an agent's process and start it again. They decide only when.
//
//   state: kept   the same instance gets Restarted
//   state: lost   a new instance gets Start
//   state: disk   the power fails, and the disk layer, which is directly inside, starts a new instance from its records
#pragma once

#include <string_view>

#include "behaviours/queued_messages.hpp"
#include "core/behaviour.hpp"
#include "core/fault_traits.hpp"
#include "host/disk_layer.hpp"
#include "host/process_state.hpp"

namespace conclave {

class Restarting : public Behaviour {
 protected:
  Restarting(std::string_view name, const Deployment& deployment, const MessageOptions& options, RestartState state,
             std::optional<QueuedMessages> queued);

  /// Calls stop_process() and start_process() for the changes that are due, and sets the timers for the next ones.
  /// With `boots`, no timer is pending.
  virtual void follow_schedule(const View& view, bool boots, Outbox& out) = 0;
  /// Skips the changes up to now. Another fault has replaced the instance of this behaviour that made them.
  virtual void skip_past(Time now) = 0;

  bool is_down() const { return down_; }
  void stop_process(const View& view, Outbox& out);
  /// The same from on_effect(): the rest of the step is lost, except for the events that it emits.
  void stop_within_step(Outbox& out);
  void start_process(const View& view, Outbox& out);

  void on_input(const View& view, const Input& input, Outbox& out) final;
  void on_timer(const View& view, TimerKey key, Outbox& out) final;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;

 private:
  void pass_to_disk(const View& view, const Input& input, bool boots, Outbox& out);
  void command(const View& view, DiskCommand::Action action, Outbox& out);
  void cut_power(const View& view, Outbox& out);

  const RestartState state_;
  const std::optional<QueuedMessages> queued_;
  const bool is_replacement_;
  ProcessState process_;  ///< unused with a disk, whose layer has its own
  bool down_ = false;
  bool powered_ = true;   ///< as far as this behaviour has told the disk
  bool started_ = false;  ///< the inner instance has had an input
  bool renewed_ = false;  ///< start_process() was called in this step
};

}  // namespace conclave
