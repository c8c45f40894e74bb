#include "sweep/storage/known_runs.hpp"

#include "sweep/statistics/point_groups.hpp"
#include "sweep/storage/store.hpp"

namespace conclave {

KnownRuns::KnownRuns(const Campaign& campaign) : campaign_(campaign), head_(campaign.plan), inputs_(campaign.plan) {}

void KnownRuns::read_database(const std::filesystem::path& file) {
  std::error_code failed;
  if (!std::filesystem::exists(file, failed)) return;
  const Store store(file, Store::Access::read);
  if (!store.has_plan()) return;

  const SweepPlan stored = store.plan();
  plan_is_current_ = stored.provenance.campaign() == campaign_.plan.provenance.campaign() &&
                     stored.repetitions == campaign_.plan.repetitions && plan_difference(campaign_, stored).empty();
  store.each_run_of(campaign_.plan, [&](RunRecord&& run) {
    if (!inputs_.changed(run.inputs)) add(std::move(run));
  });
}

void KnownRuns::read_journals(const std::vector<std::filesystem::path>& files) {
  const Provenance& own = campaign_.plan.provenance;
  for (const auto& file : files) {
    Journal journal = read_journal(file, &head_);
    if (!journal.plan) continue;
    const Provenance& from = journal.plan->provenance;
    if (from.program != own.program || from.metrics != own.metrics) continue;

    for (RunRecord& run : journal.runs) {
      if (inputs_.changed(run.inputs)) continue;
      const auto point = from.content == own.content ? number_of(*journal.plan, run) : std::nullopt;
      if (point) {
        run.point = *point;
        journals_have_more_ = add(std::move(run)) || journals_have_more_;
      } else if (!run.resolved.empty()) {
        const std::string resolved = run.resolved;
        of_other_designs_.insert_or_assign(resolved, std::move(run));
      }
    }
  }
}

bool KnownRuns::add(RunRecord&& run) {
  const auto [known, added] = runs_.try_emplace({run.point, run.seed});
  const bool better = added || (run.ok() && !known->second.ok());
  if (run.ok() || !known->second.ok()) known->second = std::move(run);
  return better;
}

std::optional<std::size_t> KnownRuns::number_of(const SweepPlan& plan, const RunRecord& run) {
  if (run.point >= plan.points.size()) return std::nullopt;
  if (&plan == head_.plan().get()) return run.point;

  const std::vector<Point>& points = campaign_.sweep.points;
  if (numbers_.empty())
    for (std::size_t i = 0; i < points.size(); i++) numbers_.emplace(points[i].key(), i);
  const auto number = numbers_.find(plan.points[run.point].key());
  return number == numbers_.end() ? std::nullopt : std::optional(number->second);
}

const RunRecord* KnownRuns::with_results_of(const std::string& resolved) const {
  const auto found = of_other_designs_.find(resolved);
  return found == of_other_designs_.end() ? nullptr : &found->second;
}

bool mark_done(Schedule& schedule, const Campaign& campaign, const RunRecord& run, bool retry) {
  const std::optional<std::uint64_t> repetition = campaign.plan.repetition_of(run.point, run.seed);
  if (!repetition || (retry && !run.ok())) return false;
  const SweepTask task{run.point, static_cast<std::uint32_t>(*repetition)};
  if (!schedule.needs(task)) return false;
  schedule.done(task, campaign.stop_value(run));
  return true;
}

std::set<std::uint32_t> open_parts(const Campaign& campaign, const KnownRuns& known, std::uint32_t count, bool retry) {
  Schedule schedule(campaign.sweep, all_points(campaign.sweep.points.size()));
  for (const auto& [place, run] : known.runs()) mark_done(schedule, campaign, run, retry);

  std::set<std::uint32_t> open;
  while (open.size() < count) {
    const std::optional<SweepTask> task = schedule.next();
    if (!task) break;
    open.insert(shard_of(campaign.sweep, count, task->point, task->repetition));
  }
  return open;
}

}  // namespace conclave
