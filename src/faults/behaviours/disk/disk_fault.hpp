// What the faults of a disk share: when they begin and end. A stall or a slowdown is a layer, and the disk layer,
// directly inside it, does the rest. A kill or a power failure is a stop (host/stop.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/behaviour.hpp"
#include "core/host/disk_layer.hpp"
#include "faults/behaviours/queued_messages.hpp"
#include "host/stop.hpp"

namespace conclave {

struct DiskFaultOptions {
  std::optional<Duration> at;
  std::optional<Duration> until;
  std::optional<Moment> when;
  std::optional<std::uint64_t> after_write;
  std::optional<Duration> lasts;
  std::optional<AfterStep> after{};
  std::optional<QueuedMessages> queued{};  ///< It applies to the faults that end the process.

  TimeWindow window() const;
  /// With `must_end`, it is an error to give neither `until` nor `lasts`.
  void check(std::string_view name, bool must_end, const Value& written, Diagnostics& diagnostics) const;
};

template <class Options>
Params<Options> disk_fault_params() {
  return Params<Options>()
      .add("at", &Options::at, "when the fault begins")
      .add("until", &Options::until, "when the fault ends")
      .add("when", &Options::when, "instead of `at`: begin before a message of this protocol step is sent")
      .add("after_write", &Options::after_write,
           "instead of `at`: begin after the step that makes this write; each agent counts its writes from 1",
           {.least = std::uint64_t{1}})
      .add("after", &Options::after,
           "instead of `at`: begin after the step that sends this message or emits this event")
      .add("lasts", &Options::lasts, "instead of `until`: how long the fault lasts");
}

class DiskFault : public Behaviour, public StopSource {
 public:
  std::optional<StopPlan> stop_plan() const final;

 protected:
  /// `begin` says what happens to the disk when the fault begins.
  DiskFault(std::string_view name, const Deployment& deployment, const DiskFaultOptions& options, DiskCommand begin);

  void on_input(const View& view, const Input& input, Outbox& out) override;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) override;

 private:
  /// `triggered` lasts from a message or a write until the end of its step, or of the `wait` of `after`.
  enum class Phase { before, triggered, active, over };
  enum Alarm : std::uint32_t { kBegin, kEnd };

  bool triggers(const View& view, const Effect& wanted);
  void set_alarms(const View& view, Outbox& out) const;
  void begin_if_due(const View& view, Outbox& out);
  void advance(const View& view, Outbox& out);
  void command(const View& view, const DiskCommand& sent, Outbox& out);

  const std::string_view catalog_name_;
  const DiskFaultOptions options_;
  const DiskCommand begin_;
  StepTrigger trigger_;
  TimeWindow period_;  ///< It begins at kNever until a message or a write has triggered the fault.
  Phase phase_ = Phase::before;
};

}  // namespace conclave
