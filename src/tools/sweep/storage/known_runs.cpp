#include "tools/sweep/storage/known_runs.hpp"

#include "tools/sweep/running/reused_runs.hpp"
#include "tools/sweep/running/run_point.hpp"
#include "tools/sweep/statistics/point_groups.hpp"
#include "tools/sweep/storage/store.hpp"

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
  if (!plan_is_current_ || store.other_runs() > 0) database_of_others_ = file;
  if (stored.provenance.campaign() == campaign_.plan.provenance.campaign()) inputs_.note_outputs(store.run_inputs());
  store.each_run_of(campaign_.plan, [&](RunRecord&& run) {
    if (!inputs_.changed(run.inputs)) add(std::move(run));
  });
}

void KnownRuns::read_journals(const std::vector<std::filesystem::path>& files) {
  const Provenance& own = campaign_.plan.provenance;
  std::vector<Journal> journals;
  for (const auto& file : files) {
    Journal journal = read_journal(file, &head_);
    if (!journal.plan || journal.plan->provenance.program != own.program) continue;
    if (journal.plan->provenance.content == own.content)
      for (const RunRecord& run : journal.runs) inputs_.note_outputs(run.inputs);
    journals.push_back(std::move(journal));
  }

  for (Journal& journal : journals) {
    const Provenance& from = journal.plan->provenance;
    for (RunRecord& run : journal.runs) {
      if (inputs_.changed(run.inputs)) continue;
      if (from.metrics != own.metrics) {
        const std::string key = run.results_key;
        if (from.content == own.content && !key.empty()) of_other_metrics_.insert_or_assign(key, std::move(run));
        continue;
      }

      const auto point = from.content == own.content ? number_of(*journal.plan, run) : std::nullopt;
      if (point) {
        run.point = *point;
        const Place place{run.point, run.seed};
        if (add(std::move(run))) unmerged_.insert(place);
      } else if (!run.resolved.empty()) {
        const std::string resolved = run.resolved;
        of_other_designs_.insert_or_assign(resolved, std::move(run));
      }
    }
  }
}

void KnownRuns::read_other_metrics(const std::vector<std::size_t>& points, Shard shard) {
  if (database_of_others_.empty() && of_other_metrics_.empty()) return;
  std::optional<Store> store;
  if (!database_of_others_.empty()) store.emplace(database_of_others_, Store::Access::read);

  Schedule schedule(campaign_.sweep, points, shard);
  for (const auto& [place, run] : runs_) mark_done(schedule, campaign_, run, false);

  // The schedule gives the next run of a stop rule only after the earlier ones are done.
  while (const std::optional<SweepTask> task = schedule.next()) {
    const std::string key = results_key_of(campaign_, *task);
    std::optional<RunRecord> run;
    if (auto entry = of_other_metrics_.extract(key)) run = converted_run(campaign_, std::move(entry.mapped()), inputs_);
    if (!run && store) run = converted_run(campaign_, store->with_whole_results(key), inputs_);
    if (!run || !reuse_run(campaign_, *task, *run)) continue;

    run->resolved = resolved_key(campaign_, *task);
    schedule.done(*task, campaign_.stop_value(*run));
    converted_.emplace(run->point, run->seed);
    unmerged_.emplace(run->point, run->seed);
    add(std::move(*run));
  }
  of_other_metrics_.clear();
}

void KnownRuns::read_all(const std::filesystem::path& database, const std::filesystem::path& journals) {
  read_database(database);
  read_journals(find_journals(journals, campaign_.sweep.name));
  read_other_metrics(all_points(campaign_.sweep.points.size()), Shard{});
}

std::vector<RunRecord> KnownRuns::runs_at(const std::set<Place>& places) const {
  std::vector<RunRecord> found;
  found.reserve(places.size());
  for (const Place& place : places) found.push_back(runs_.at(place));
  return found;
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
  if (!repetition || (retry && !run.ok()) || run.status == kRunMachineFault) return false;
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
