#include "sweep/storage/status.hpp"

#include <fmt/format.h>

#include "process/shell_word.hpp"
#include "sweep/design/presentation.hpp"
#include "sweep/storage/known_runs.hpp"
#include "sweep/storage/run_inputs.hpp"

namespace conclave {

namespace {

void count_run(const RunRecord& run, const SweepPlan& plan, const Where& where, ProgressTally& progress,
               SweepStatus& status) {
  if (!plan.includes(run)) return;
  progress.add(plan, run);
  if (!where.has(plan.points[run.point], run)) return;
  status.tally.add(run);
  status.precision.add(plan, run);
  status.runs_of_point[run.point]++;
}

bool is_of_another_build(const Campaign& campaign, const std::filesystem::path& database) {
  if (std::error_code failed; !std::filesystem::exists(database, failed)) return false;
  const Store store(database, Store::Access::read);
  if (!store.has_plan()) return false;
  const SweepPlan stored = store.plan();
  return stored.provenance.program != campaign.plan.provenance.program && plan_difference(campaign, stored).empty();
}

}  // namespace

SweepPlan matching_plan(const Campaign& campaign, const Store& store, const std::filesystem::path& database) {
  SweepPlan stored = store.plan();
  std::string difference = plan_difference(campaign, stored);
  RunInputs inputs(campaign.plan);
  const std::vector<RunInput> used = store.run_inputs();
  if (const RunInput* changed = difference.empty() ? inputs.changed(used) : nullptr)
    difference = fmt::format("another version of {}", inputs.path_of(*changed).string());
  if (!difference.empty())
    throw UserError(
        fmt::format("{} holds a sweep with {} than {} asks for\n      = `{} sweep run {}` does the missing runs and "
                    "keeps the stored "
                    "ones; to see those, name the database",
                    database.string(), difference, campaign.sweep.file.string(), program_name(),
                    shell_word(campaign.sweep.file.string())));

  stored.repetitions = campaign.plan.repetitions;
  stored.title = campaign.plan.title;
  if (converts_units(campaign.plan.presentation) && !converts_units(stored.presentation))
    stored.notes.emplace_back(
        "an earlier version stored these values without converting them to the `unit` of their metric");
  stored.present(campaign.plan.presentation);
  return stored;
}

SweepStatus status_of_database(const Store& store, const SweepPlan& plan, const Where& where) {
  SweepStatus status{.runs_of_point = std::vector<std::size_t>(plan.points.size()), .other_runs = store.other_runs()};
  ProgressTally progress;
  store.each_run([&](RunRecord&& run) { count_run(run, plan, where, progress, status); });
  status.progress = progress.total(plan, where);
  return status;
}

std::optional<SweepStatus> status_of_submission(const Campaign& campaign, const std::filesystem::path& database,
                                                const Submission& submission, const Where& where) {
  SweepStatus status{.runs_of_point = std::vector<std::size_t>(campaign.plan.points.size())};
  KnownRuns known(campaign);
  known.read_database(database);
  known.read_journals(find_journals(submission.journals, campaign.sweep.name));
  ProgressTally progress;
  for (const auto& [place, run] : known.runs()) count_run(run, campaign.plan, where, progress, status);
  status.progress = progress.total(campaign.plan, where);
  if (known.database_is_current()) status.other_runs = Store(database, Store::Access::read).other_runs();

  const std::string hash = campaign.plan.provenance.campaign();
  const QueuedParts queued = queued_parts(submission, hash);
  if (queued.jobs.empty() && known.runs().empty() && is_of_another_build(campaign, database)) return std::nullopt;

  const std::set<std::uint32_t> open = open_parts(campaign, known, submission.parts, false);
  PartsStatus parts{.count = submission.parts,
                    .done = submission.parts - open.size(),
                    .cancelled = submission.jobs.empty(),
                    .edited = !submission.jobs.empty() && !submission.jobs.back().belongs_to(hash),
                    .needs_merge = !queued.merging && !known.runs().empty() && !known.database_is_current()};
  for (const std::uint32_t part : open) {
    if (queued.running.contains(part)) {
      parts.running++;
    } else if (queued.waiting.contains(part)) {
      parts.waiting++;
    } else {
      parts.lost.insert(part);
    }
  }
  status.parts = std::move(parts);
  return status;
}

}  // namespace conclave
