// The end of a run's work, and what the run costs afterwards.
//
// With `stop_after_work`, the run ends that long after its last unit of work has ended, and the checkers conclude then.
// Unlike `stop_early`, this assumes nothing about the rest of the run, so lasting faults do not prevent it. Without the
// key, the rule counts the events at some times, so that a note can say when most of them served no work.
//
// The time is rounded up to a multiple of the platform's smallest latency. A fault that is planned for a later time
// does not happen, which fails the run. An agent that is down until a planned time delays the end, because it may
// resume its work. Work that stays open prevents the end, and so do messages to an agent that has crashed, until their
// sender gives them up. The key replaces `stop_early`. `explore` chooses the length of its own executions, and leaves
// the key out of its counterexamples.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/results/work/work_ledger.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Subscribe it to the run, and name it as RunOptions::end_rule.
class WorkEnd final : public Observer, public EndRule {
 public:
  /// Returns when the last unit of work ended; nothing if there was none, or if some is open or still to come.
  using LastWork = std::function<std::optional<Time>()>;

  /// Borrows the scenario and the rule of `stop_early`. That rule may be null, and must be with
  /// `stop_after_work`. It gets its looks at the times that it asks for.
  WorkEnd(const Scenario& scenario, const NetworkEstimate& estimate, LastWork last_work, EndRule* early);

  EventKinds interests() const override;
  void observe(const Event& event) override { last_event_ = event.time; }
  Time first_look() const override;
  std::optional<Time> look(Time now, const PendingInputs& pending) override;
  bool moves_end() const override { return scenario_.stop_after_work.has_value(); }

  /// Returns a note on events that served no work, or on a `stop_after_work` without effect. Call it after the run.
  std::optional<Advisory> note(const WorkLedger& ledger, const RunResult& result) const;

 private:
  struct Sample {
    Time at;
    std::uint64_t events = 0;  ///< The number of events until then.
  };

  std::optional<Time> look_for_stated_end(Time now);
  /// The latest planned restart of an agent that is down at this time, or the time itself.
  Time after_restarts(Time now) const;
  /// Returns a lower bound, because only the samples within the window count.
  std::uint64_t events_in(TimeWindow window, const RunResult& result) const;
  std::optional<Advisory> idle_tail_note(Time last_work, const RunResult& result) const;

  const Scenario& scenario_;
  const LastWork last_work_;
  EndRule* const early_;
  Time early_look_;    ///< The time of the next look that `early_` has asked for.
  Time last_offer_{};  ///< The last offer of any workload.
  Time last_event_{};
  std::optional<Time> asked_at_;  ///< The time of the last call of `last_work_`.
  std::optional<Time> answer_;    ///< The result of that call.
  std::vector<Sample> samples_;   ///< in the order of time
};

}  // namespace conclave
