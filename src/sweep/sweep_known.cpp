#include "sweep/sweep_known.hpp"

#include <numeric>

namespace conclave {

KnownRuns::KnownRuns(const Campaign& campaign) : campaign_(campaign), head_(campaign.plan) {}

void KnownRuns::read_database(const std::filesystem::path& file) {
  std::error_code failed;
  if (!std::filesystem::exists(file, failed)) return;
  const Store store(file, Store::Access::read);
  if (!store.has_plan()) return;
  const SweepPlan plan = store.plan();
  if (plan.provenance.campaign() != campaign_.plan.provenance.campaign()) return;
  store.each_run(
      [&](RunRecord&& run) {
        if (const auto point = number_of(plan, run)) add(*point, std::move(run));
      },
      true);
}

void KnownRuns::read_journals(const std::vector<std::filesystem::path>& files) {
  const Provenance& own = campaign_.plan.provenance;
  for (const auto& file : files) {
    Journal journal = read_journal(file, &head_);
    if (!journal.plan) continue;
    const Provenance& from = journal.plan->provenance;
    if (from.program != own.program || from.metrics != own.metrics) continue;
    for (RunRecord& run : journal.runs) {
      const auto point = from.content == own.content ? number_of(*journal.plan, run) : std::nullopt;
      if (point) {
        add(*point, std::move(run));
      } else if (!run.resolved.empty()) {
        of_other_designs_.try_emplace(run.resolved, std::move(run));
      }
    }
  }
}

void KnownRuns::add(std::size_t point, RunRecord&& run) {
  run.point = point;
  RunRecord& known = runs_[{point, run.seed}];
  if (!known.ok()) known = std::move(run);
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

bool tell(Schedule& schedule, const Campaign& campaign, const RunRecord& run, bool retry) {
  const std::uint64_t first = campaign.plan.provenance.first_seed;
  if (run.seed < first || run.seed - first >= campaign.sweep.repetitions_max()) return false;
  if ((retry && !run.ok()) || schedule.has_enough(run.point)) return false;
  schedule.done({run.point, static_cast<std::uint32_t>(run.seed - first)}, campaign.stop_value(run));
  return true;
}

std::set<std::uint32_t> open_parts(const Campaign& campaign, const KnownRuns& known, std::uint32_t count, bool retry) {
  std::vector<std::size_t> all(campaign.sweep.points.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  Schedule schedule(campaign.sweep, all);
  for (const auto& [place, run] : known.runs()) tell(schedule, campaign, run, retry);
  std::set<std::uint32_t> open;
  for (const std::size_t point : all)
    if (!schedule.has_enough(point)) open.insert(static_cast<std::uint32_t>(point % count) + 1);
  return open;
}

}  // namespace conclave
