#include "observers/outcomes/hierarchy/prediction_marks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/derivation.hpp"
#include "core/groups/group_stack.hpp"
#include "core/units.hpp"
#include "observers/ledgers/hierarchy/pool_ledger.hpp"
#include "words/hierarchy/default_scheduler.hpp"
#include "words/hierarchy/scheduler.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

namespace {

/// True if the longer time exceeds the shorter one by more than 20%.
bool misses_prediction(Duration makespan, Duration predicted) {
  constexpr std::int64_t kMissResolution = 5;
  const auto [shorter, longer] = std::minmax(makespan, predicted);
  return longer - shorter > shorter / kMissResolution;
}

std::vector<PredictionMark> known_omissions(const PredictionMarks::PredictedJob& job) {
  std::vector<PredictionMark> marks;
  const bool backfills =
      option_in<std::string>(job.member_options, "scheduler") == SchedulerCatalog::built_in_name(kBackfillScheduler);
  if (backfills)
    marks.push_back({"without backfilling", "tasks start in the order of the queue, and none is backfilled"});
  const bool is_elastic = pool_times_in(job.member_options).has_value();
  if (is_elastic)
    marks.push_back({"for workers that all start at once",
                     "each worker that is off starts when the job begins, and none stops before it ends"});
  if (job.predicted.other_choices && !backfills && !is_elastic)
    marks.push_back({"for the earliest finish times",
                     "each task goes to the worker that finishes it first, which this scheduler need not choose"});
  if (job.predicted.sums_load)
    marks.push_back({"from the sum of the open work",
                     "the job waits for all open work of at least its priority, and no later job delays it"});
  if (job.predicted.ignores_fallback)
    marks.push_back(
        {"with `fallback: generalist`", "any worker does the tasks of a vacant role, as with `fallback: generalist`"});
  if (job.predicted.caps_heartbeats)
    marks.push_back({"with only a part of the heartbeats",
                     "heartbeats take at most 40% of a member's time, although they need more"});
  if (job.is_sold)
    marks.push_back(
        {"without the auctions", "a sale takes no time, and finds a free contractor as fast as its seller"});
  return marks;
}

/// The time within `job` for which contending flows kept a link busy.
Duration contended_time(const std::vector<ContendedPeriod>& periods, TimeWindow job) {
  const auto ends = [](const ContendedPeriod& period) { return period.window.until; };
  Duration busy{};
  for (auto period = std::ranges::upper_bound(periods, job.from, {}, ends);
       period != periods.end() && period->window.from < job.until; ++period) {
    const Duration overlap = std::min(period->window.until, job.until) - std::max(period->window.from, job.from);
    busy += std::chrono::duration_cast<Duration>(overlap * period->utilisation);
  }
  return busy;
}

/// Names the most contended core link, if its busy time accounts for most of the job's delay. Requires a makespan.
std::optional<PredictionMark> shared_link_mark(const PredictionMarks::PredictedJob& job) {
  const Duration delay = *job.makespan - job.predicted.makespan;
  if (delay <= Duration::zero()) return std::nullopt;

  std::optional<PredictionMark> mark;
  Duration most = delay / 2;
  for (const auto& [link, periods] : job.contention) {
    const Duration busy = contended_time(periods, {job.began, job.began + *job.makespan});
    if (busy <= most) continue;
    most = busy;
    mark = {fmt::format("without contention for the link {}", link),
            fmt::format("transfers do not compete for the link {}, although they kept it busy for {}", link,
                        rounded(busy))};
  }
  return mark;
}

/// Names the member whose real speed differs most from its declared one, in the direction of the miss and by more than
/// 20%. Requires a makespan.
std::optional<PredictionMark> declared_speed_mark(const PredictionMarks::PredictedJob& job) {
  const bool is_late = *job.makespan > job.predicted.makespan;
  std::optional<PredictionMark> mark;
  double largest_factor = 1.2;
  for (const auto& [member, declared, real] : job.speeds) {
    const double slowdown = static_cast<double>(declared.flops) / static_cast<double>(real.flops);
    const double factor = is_late ? slowdown : 1 / slowdown;
    if (factor <= largest_factor) continue;

    largest_factor = factor;
    mark = {fmt::format("for a speed of {} at {}, which has {}", text(declared), member, text(real)),
            fmt::format("hosts have their declared `machine.speed` of {}, although {} has {}", text(declared), member,
                        text(real))};
  }
  return mark;
}

}  // namespace

bool PredictionMarks::reads_record(const RecordType& kind) {
  return is_kind_among<TaskAnalysed, EstimateExceeded, TaskStarted, AttemptFailed, JobFinished>(kind);
}

void PredictionMarks::observe(const Record& record) {
  if (const auto* task = record.as<TaskStarted>()) {
    if (!started_[task->job].insert(task->task).second) deviations_[task->job].has_copies = true;
  } else if (const auto* analysed = record.as<TaskAnalysed>()) {
    deviations_[analysed->job].has_inexact_estimates |= analysed->uncertainty > 0;
    deviations_[analysed->job].has_inputs = analysed->cut_bytes > 0;
  } else if (const auto* exceeded = record.as<EstimateExceeded>()) {
    deviations_[exceeded->job].has_inexact_estimates = true;
  } else if (const auto* attempt = record.as<AttemptFailed>()) {
    deviations_[attempt->job].has_further_attempts = true;
  } else if (const auto* finished = record.as<JobFinished>()) {
    deviations_[finished->job].has_failed_tasks = finished->failed > 0;
    started_.erase(finished->job);
  }
}

std::vector<PredictionMark> PredictionMarks::of(const PredictedJob& job) const {
  std::vector<PredictionMark> marks = known_omissions(job);
  if (!job.makespan || !misses_prediction(*job.makespan, job.predicted.makespan)) return marks;

  if (marks.empty() && job.interference == JobInterference::unforeseen_jobs)
    marks.push_back({"for the job alone", "no other job shares the workers"});
  if (marks.empty() && job.interference == JobInterference::other_jobs)
    marks.push_back({"for an estimated load", "other jobs arrive at their recent rate, and run as in the forecast"});
  if (job.interference != JobInterference::none) return marks;

  if (const auto link = shared_link_mark(job)) marks.push_back(*link);
  return marks.empty() ? broken_assumptions(job) : marks;
}

std::vector<PredictionMark> PredictionMarks::broken_assumptions(const PredictedJob& job) const {
  const auto known = deviations_.find(job.predicted.job);
  const Deviations seen = known == deviations_.end() ? Deviations() : known->second;

  std::vector<PredictionMark> marks;
  const std::optional<PredictionMark> speed = declared_speed_mark(job);
  if (speed) marks.push_back(*speed);
  if (seen.has_inexact_estimates || job.has_overestimated_tasks)
    marks.push_back({"for exact estimates", "each task takes its estimated work"});
  if (job.member_options && is_given(*job.member_options, "caller"))
    marks.push_back({"for average calls",
                     "each call takes its mean time on the group's model without waiting, and no answer is rejected"});
  if (seen.has_inputs && option_in<std::string>(job.member_options, "data") == "direct")
    marks.push_back({"for direct data on free links", "direct transfers hardly delay each other"});
  if (seen.has_failed_tasks)
    marks.push_back({"without failed tasks", "no task fails for good, which would cancel its successors"});
  // Copies and moves are the response to a wrong speed, and not the cause of the miss.
  if (!speed && (seen.has_copies || job.has_moved_tasks))
    marks.push_back({"without copied or moved tasks", "managers neither copy late tasks nor move waiting ones"});

  if (marks.empty() && seen.has_further_attempts)
    marks.push_back({"for one placement of the attempts",
                     "the tasks that need further attempts go to the same workers as in the forecast"});
  if (marks.empty())
    marks.push_back({"for one placement at nominal speeds",
                     "each task goes to the same worker as in the forecast, and computations and messages take the "
                     "times that the declared hosts and links suggest"});
  return marks;
}

}  // namespace conclave
