#include "observers/ledgers/work_stages.hpp"

#include "core/assert.hpp"
#include "core/work/work_path.hpp"

namespace conclave {

namespace {

std::vector<StageTrackerMaker>& stage_tracker_makers() {
  static std::vector<StageTrackerMaker> makers;
  return makers;
}

}  // namespace

bool add_stage_tracker(StageTrackerMaker make) {
  stage_tracker_makers().push_back(make);
  return true;
}

std::vector<std::unique_ptr<StageTracker>> make_stage_trackers(const Roster& roster) {
  std::vector<std::unique_ptr<StageTracker>> trackers;
  for (const StageTrackerMaker make : stage_tracker_makers()) trackers.push_back(make(roster));
  trackers.push_back(make_user_stages(roster));
  return trackers;
}

std::string_view waits_after(std::string_view family, std::string_view record) {
  std::string_view words;
  for (const WorkPath& path : work_paths())
    for (const WorkStage& stage : path.stages)
      if (words.empty() && path.family == family && stage.record == record) words = stage.waits_for;
  CONCLAVE_ASSERT(!words.empty());
  return words;
}

}  // namespace conclave
