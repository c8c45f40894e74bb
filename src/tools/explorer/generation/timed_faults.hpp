// Draws faults that begin and end at given times. Their lengths come from the protocol's timers, so a protocol with
// longer timers gets longer faults. They need no meaning of messages.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "tools/explorer/generation/generators.hpp"
#include "tools/explorer/generation/sampler.hpp"

namespace conclave {

/// Returns the latency, but at least a microsecond: a whole message takes longer than the latency, and a step of length
/// zero would not advance.
Duration positive_hop(Duration hop);
/// Returns a time at which the messages of a step have left, and none has arrived.
Time after_sending(Time step, Duration hop);

/// Lists these faults after each notable step: a short restart of its agent, and a pause and an isolation that outlast
/// all deadlines. An agent with streams is also killed, and its connections are reset. Requires the execution's timers.
std::vector<Deviation> single_timed_faults(const Execution& execution, const Adversary& adversary, Duration hop);

/// Delays for a message that is sent at `at`, so that it arrives just after each of up to three pending deadlines, and
/// long after the last. With `early`, also just before each.
std::vector<Duration> deadline_delays(std::span<const TimerSetting> timers, Time at, Duration hop, bool early);

/// Random losses, delays and duplicates, mostly with faults of agents at random times.
std::optional<Schedule> draw_noise(const GeneratorInput& input);
/// Faults of up to three shapes, one after another, sometimes with noise.
std::optional<Schedule> draw_fault_sequence(const GeneratorInput& input);
/// Messages take a good part of a timeout, so rounds that different timers begin overlap.
std::optional<Schedule> draw_race(const GeneratorInput& input);
/// Mostly keeps the parent's execution up to one of its steps, and adds a fault there.
std::optional<Schedule> with_fault_at_step(const GeneratorInput& input);
/// The messages of one step arrive just after a later step. If the parent lost them, the execution stays the same until
/// they arrive.
std::optional<Schedule> with_late_delivery(const GeneratorInput& input);

/// Implements the generators above. Borrows the input. Without the execution's timers, lengths come from the survey.
class TimedFaults : Sampler {
 public:
  explicit TimedFaults(const GeneratorInput& input);

  Schedule draw_noise();
  Schedule draw_sequence();
  std::optional<Schedule> draw_race();
  Schedule extend(const Schedule& schedule);
  std::optional<Schedule> deliver_late(const Schedule& schedule);
  /// A time to wait from `at` on: a few hops, until just before or after a pending deadline, or a multiple of a timer.
  Duration draw_wait(Time at);
  /// Chooses a step before `end`, or returns nullptr if there is none. Later draws ignore the steps from `end` on.
  const NotableStep* draw_step_before(Time end);

 private:
  enum class Shape { isolate, split, cut, mute, deafen, drop, hold, duplicate, restart, pause, power, kill, reset };

  /// A schedule that only changes the seed, if it may.
  Schedule with_new_seed();
  Time draw_start();
  void add_noise(Schedule& schedule, Time start);
  void add_races(Schedule& schedule);
  void add_scattered(Schedule& schedule);
  void add_sequence(Schedule& schedule, Time start);
  void add_at(Schedule& schedule, const NotableStep& step);
  void add_fault(Schedule& schedule, Shape shape, const NotableStep& step, Duration length);
  void change_length(Deviation& deviation);
  Shape draw_shape();
  AgentId draw_victim();
  /// Returns nullptr if no step sent a message.
  const RecordType* draw_sent_kind();
  /// Requires a step.
  const NotableStep& draw_step(Time from);
  AgentSet draw_side(AgentId member, bool with_peers);
  Duration draw_timeout();
  Duration draw_between(Duration least, Duration most);

  std::span<const NotableStep> steps_;  ///< the steps before `heal_at`
  const std::span<const TimerSetting> timers_;
  const Time conflict_at_;
  const Roster& roster_;
  const Adversary& adversary_;
  const Duration hop_;         ///< the longest latency, made positive
  std::vector<Shape> shapes_;  ///< the shapes within the fault model, each as often as its weight
};

}  // namespace conclave
