#include "tools/sweep/running/reused_runs.hpp"

#include <utility>

#include "tools/sweep/running/run_point.hpp"
#include "tools/sweep/settings/point_settings.hpp"

namespace conclave {

std::string results_key_of(const Campaign& campaign, SweepTask task) {
  return results_key(campaign.plan.provenance, campaign.sweep.points[task.point],
                     campaign.seed(task.point, task.repetition));
}

void assign_run(const Campaign& campaign, SweepTask task, RunRecord& run) {
  run.point = task.point;
  run.seed = campaign.seed(task.point, task.repetition);
  run.key = run_key(campaign.plan.provenance, campaign.sweep.points[task.point], run.seed);
  run.results_key = results_key_of(campaign, task);
}

std::optional<RunRecord> converted_run(const Campaign& campaign, std::optional<RunRecord> stored, RunInputs& inputs) {
  if (!stored || inputs.changed(stored->inputs)) return std::nullopt;
  return with_metrics_of(campaign, std::move(*stored));
}

bool reuse_run(const Campaign& campaign, SweepTask task, RunRecord& run) {
  const bool needs_settings = task.repetition == 0;
  if (needs_settings && run.settings.empty()) return false;

  run.settings =
      needs_settings ? with_origins_at(campaign, task.point, PointSettings::from_text(run.settings)).text() : "";
  assign_run(campaign, task, run);
  return true;
}

}  // namespace conclave
