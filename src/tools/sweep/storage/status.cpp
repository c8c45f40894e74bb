#include "tools/sweep/storage/status.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "simulator/process/shell_word.hpp"
#include "tools/sweep/cluster/sbatch_options.hpp"
#include "tools/sweep/cluster/slurm.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/storage/known_runs.hpp"
#include "tools/sweep/storage/run_inputs.hpp"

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

bool is_complete_database(const std::filesystem::path& database) {
  const Store store(database, Store::Access::read);
  const RunProgress progress = status_of_database(store, store.plan(), Where()).progress;
  return !progress.unknown && progress.complete();
}

/// Without open parts, Slurm could only add that the merge is under way, so it need not answer.
QueuedParts queue_of_sweep(const Submission& submission, const std::string& campaign, bool has_open_parts) {
  try {
    return queued_parts(submission, campaign);
  } catch (const SlurmError&) {
    if (has_open_parts) throw;
    return {};
  }
}

void explain_lost_parts(const Campaign& campaign, const Submission& submission, PartsStatus& parts) {
  if (parts.lost.empty() || parts.cancelled || parts.edited) return;
  for (const std::uint32_t part : parts.lost)
    if (std::optional<SlurmLog> log = log_of_part(submission, campaign.sweep.name, part))
      parts.logs.emplace(part, std::move(*log));

  std::error_code failed;
  const std::string folder = SbatchOptions(submission.options).find("chdir").value_or(".");
  if (!std::filesystem::equivalent(folder, ".", failed)) parts.other_folder = folder;
}

std::string advice_for_other_plan(const Campaign& campaign, const SweepPlan& stored,
                                  const std::filesystem::path& database) {
  if (stored.provenance.version == campaign.plan.provenance.version)
    return fmt::format(
        "`{} sweep run {}` does the missing runs and keeps the stored ones; to see those, name the database",
        program_name(), shell_word(campaign.sweep.file.string()));
  return fmt::format(
      "Conclave {} did its runs, and shipped files and the Python package count as part of a scenario\n"
      "      = to see the runs, name the database: {} sweep status {}",
      stored.provenance.version, program_name(), shell_word(database.string()));
}

}  // namespace

SweepPlan matching_plan(const Campaign& campaign, const Store& store, const std::filesystem::path& database) {
  SweepPlan stored = store.plan();
  std::string difference = plan_difference(campaign, stored);
  RunInputs inputs(campaign.plan, RunInputs::Variables::ignored);
  const std::vector<RunInput> used = store.run_inputs();
  if (const RunInput* changed = difference.empty() ? inputs.changed(used) : nullptr)
    difference = fmt::format("another version of {}", inputs.path_of(*changed).string());
  if (!difference.empty())
    throw UserError(fmt::format("{} holds a sweep with {} than {} asks for\n      = {}", database.string(), difference,
                                campaign.sweep.file.string(), advice_for_other_plan(campaign, stored, database)));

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
  std::optional<KnownRuns> known;
  const auto read_open_parts = [&] {
    known.emplace(campaign).read_all(database, submission.journals);
    return open_parts(campaign, *known, submission.parts, false);
  };
  std::set<std::uint32_t> open = read_open_parts();

  const std::string hash = campaign.plan.provenance.campaign();
  const bool of_another_build = known->runs().empty() && is_of_another_build(campaign, database);
  const bool has_own_jobs = std::ranges::count(submission.jobs, hash, &SubmittedJob::campaign) > 0;
  if (of_another_build && !has_own_jobs && is_complete_database(database)) return std::nullopt;

  const bool is_finished = open.empty() && known->database_is_current();
  const QueuedParts queued = is_finished ? QueuedParts() : queue_of_sweep(submission, hash, !open.empty());
  if (of_another_build && queued.jobs.empty()) return std::nullopt;

  // A task that has ended between the first reading and Slurm's answer is not lost.
  if (!std::ranges::all_of(open, [&](std::uint32_t part) { return queued.has(part); })) open = read_open_parts();

  SweepStatus status{.runs_of_point = std::vector<std::size_t>(campaign.plan.points.size())};
  ProgressTally progress;
  for (const auto& [place, run] : known->runs()) count_run(run, campaign.plan, where, progress, status);
  status.progress = progress.total(campaign.plan, where);
  if (known->database_is_current()) status.other_runs = Store(database, Store::Access::read).other_runs();

  PartsStatus parts{.count = submission.parts,
                    .done = submission.parts - open.size(),
                    .cancelled = submission.jobs.empty(),
                    .edited = !submission.jobs.empty() && !submission.jobs.back().belongs_to(hash),
                    .needs_merge = !queued.merging && !known->runs().empty() && !known->database_is_current()};
  for (const std::uint32_t part : open) {
    if (queued.running.contains(part)) {
      parts.running++;
    } else if (queued.waiting.contains(part)) {
      parts.waiting++;
      if (queued.reasons.contains(part)) parts.waiting_for[queued.reasons.at(part)].insert(part);
    } else {
      parts.lost.insert(part);
    }
  }
  if (open.empty()) parts.merge_waits_for = queued.merge_reason;
  explain_lost_parts(campaign, submission, parts);
  status.parts = std::move(parts);
  return status;
}

}  // namespace conclave
