// The obstacles between a unit of work and its next stage: lost messages, faults, earlier work or slow messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/work_paths.hpp"

namespace conclave {

/// The time that a unit spent in one stage.
struct StageWait {
  const WorkStage* stage = nullptr;
  std::size_t from = 0;        ///< the row that first reached the stage
  std::size_t until = 0;       ///< the row that last left it; the number of rows if none did
  std::int64_t length_ns = 0;  ///< without the time in other stages between attempts
};

class WaitObstacles {
 public:
  /// Borrows everything.
  WaitObstacles(const CausalTrace& trace, const TracedFailure& check, const UnitProgress& progress,
                const StageWait& wait)
      : trace_(trace), rows_(trace.rows()), check_(check), progress_(progress), wait_(wait) {}

  /// Injected faults and their symptoms, the most relevant first.
  std::vector<ExplanationStep> faults() const;
  /// For a job, returns a step for each cause for which attempts of its tasks ended without a result.
  std::vector<ExplanationStep> failed_attempts() const;
  /// Each of the next three functions returns at most one step.
  std::vector<ExplanationStep> earlier_work() const;
  std::vector<ExplanationStep> slow_message() const;
  std::vector<ExplanationStep> unsettled_task() const;
  /// The unit's last messages if the wait never ended, or else the timer or computation that ended it.
  std::vector<ExplanationStep> last_activity() const;
  /// The first time that a request's client sends it again.
  std::vector<ExplanationStep> retry() const;
  /// The view whose leader proposed a request, if that view began during the wait and after a timeout.
  std::vector<ExplanationStep> new_leader() const;
  /// The start and the end of a job's last task, if the wait ends with the job's tasks.
  std::vector<ExplanationStep> last_task() const;

 private:
  bool open() const { return wait_.until == rows_.size(); }

  const CausalTrace& trace_;
  const CausalRows& rows_;
  const TracedFailure& check_;
  const UnitProgress& progress_;
  const StageWait& wait_;
};

}  // namespace conclave
