#include "tools/sweep/running/runner.hpp"

#include <fmt/format.h>

#include <chrono>
#include <set>
#include <utility>

#include "simulator/process/fork_server.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/trials/pooled_runs.hpp"
#include "tools/sweep/cluster/submission.hpp"
#include "tools/sweep/running/held_runs.hpp"
#include "tools/sweep/running/progress_tally.hpp"
#include "tools/sweep/running/reused_runs.hpp"
#include "tools/sweep/running/run_point.hpp"
#include "tools/sweep/storage/kept_runs.hpp"
#include "tools/sweep/storage/known_runs.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace {

/// Shorter runs are stored in batches. A killed sweep repeats at most this much work.
constexpr std::chrono::duration<double> kStoredEvery{0.1};

std::vector<std::size_t> selected_points(const Sweep& sweep, const SweepRunOptions& options) {
  const Shard shard = options.shard.value_or(Shard{});
  std::vector<std::size_t> numbers;
  for (std::size_t i = 0; i < sweep.points.size(); i++)
    if (options.where.has(sweep.points[i], i) && shard.share(sweep, i).count > 0) numbers.push_back(i);
  return numbers;
}

class SweepRunner {
 public:
  SweepRunner(const Campaign& campaign, const SweepRunOptions& options, const SweepRunCallbacks& callbacks)
      : campaign_(campaign),
        options_(options),
        callbacks_(callbacks),
        points_(selected_points(campaign.sweep, options)),
        schedule_(campaign.sweep, campaign.sweep.limit ? std::vector<std::size_t>() : points_,
                  options.shard.value_or(Shard{})),
        inputs_(campaign.plan),
        workers_(std::min<std::uint64_t>(
                     options.jobs, schedule_.left() + campaign.sweep.searched_points_max * campaign.sweep.repetitions),
                 pooled_runs([this](std::size_t number) { return run_point(campaign_, task_of(number)); },
                             campaign.sweep.time_limit, campaign.sweep.memory_limit.value_or(ByteCount{0}).bytes)) {}

  SweepRunState run() {
    state_.points = campaign_.sweep.limit ? 0 : points_.size();
    if (options_.shard) {
      open_journal(*options_.shard);
    } else {
      open_database();
    }

    while (true) {
      keep_busy();
      if (interrupt_asked || (workers_.idle() && held_.empty())) break;
      const std::vector<Workers::Ended> ended = workers_.wait();
      if (interrupt_asked) break;  // The signal may also have reached the programs of these runs.
      keep_busy();                 // results are read and stored while the next runs are under way
      for (const Workers::Ended& each : ended) take(each);
      settle_doubtful_runs();
      held_.release(Clock::now(), batch_);
      if (Clock::now() - stored_at_ >= kStoredEvery) store_batch();
      state_.left = schedule_.left() + unsearched_points_ * campaign_.sweep.repetitions;
      callbacks_.progress(state_);
    }

    store_batch();
    if (store_) store_->hide_surplus();
    state_.interrupted = interrupt_asked || state_.interrupted_runs > 0;
    if (journal_ && !state_.interrupted) state_.journal = journal_->publish();

    for (const MetricSpec& metric : campaign_.sweep.metrics)
      if (state_.tally.runs > state_.tally.without_results && !metric.optional && !was_found(metric.name))
        state_.missing_metrics[metric.name] = hints_[metric.name];
    return state_;
  }

 private:
  using Clock = std::chrono::steady_clock;

  void open_database() {
    refuse_kept_copy(options_.database, campaign_.plan.provenance.version);  // opening it to write would change it
    Store& store = store_.emplace(options_.database, Store::Access::write);
    if (const auto kept = keep_runs_of_other_release(store, campaign_.plan.provenance.version))
      callbacks_.note(kept->text_before_running());
    store.plan(campaign_.plan);
    inputs_.supersede_stale_runs(store);
    if (options_.force) {
      // A later merge would bring the old runs back.
      if (const auto submission = read_submission(options_.database))
        supersede_journals(submission->journals, campaign_.sweep.name);
      store.supersede_points(points_);
    }
    store.checkpoint();

    store.each_run(
        [&](RunRecord&& run) {
          if (campaign_.sweep.limit) {
            unsearched_runs_[run.point].push_back(std::move(run));
          } else {
            count_known(run);
          }
        },
        true);
    has_other_designs_ = !options_.force && store.other_runs() > 0;
  }

  void open_journal(Shard shard) {
    KnownRuns& known = known_.emplace(campaign_);
    if (!options_.force) {
      if (!options_.database.empty()) known.read_database(options_.database);
      known.read_journals(find_journals(options_.journals, known.head(), shard));
      known.read_other_metrics(points_, shard);
    }

    for (const auto& [place, run] : known.runs()) count_known(run);
    has_other_designs_ = known.has_other_designs();

    const std::vector<RunRecord> converted = known.converted_runs();
    if (schedule_.left() > 0 || !converted.empty()) journal_.emplace(options_.journals, campaign_.plan, shard);
    if (!converted.empty()) journal_->add(converted);
  }

  void count_known(const RunRecord& run) {
    if (!mark_done(schedule_, campaign_, run, options_.retry)) return;
    state_.known++;
    count(run);
  }

  /// Schedules the points that the search for a limit needs next. Returns false if there are none.
  bool extend_search() {
    const std::size_t before = searched_.size();
    unsearched_points_ = 0;
    for (const Limit& limit : progress_.limits(campaign_.plan, options_.where)) {
      if (!limit.finished) unsearched_points_ += limit.tried_max() - limit.tried.size();
      for (const std::size_t point : limit.tried) {
        if (!searched_.insert(point).second) continue;
        schedule_.add(point);
        state_.points++;
        for (const RunRecord& run : std::exchange(unsearched_runs_[point], {})) count_known(run);
      }
    }
    return searched_.size() > before;
  }

  void count(const RunRecord& run) {
    if (campaign_.sweep.limit) progress_.add(campaign_.plan, run);
    state_.tally.add(run);
    state_.precision.add(campaign_.plan, run);
    for (const Metric& metric : run.metrics) found_.insert(metric.name);
    if (!run.ok()) callbacks_.without_results(run);
  }

  /// A series is stored as `NAME[0]`, `NAME[1]`, ...
  bool was_found(const std::string& name) const {
    const auto entry = found_.lower_bound(name + "[");
    return found_.contains(name) || (entry != found_.end() && entry->starts_with(name + "["));
  }

  /// Finds a stored run of another design with the same resolved scenario, because a new axis may contain the
  /// scenario's own value.
  std::optional<RunRecord> equivalent_run(SweepTask task) {
    const std::string resolved = has_other_designs_ ? resolved_key(campaign_, task) : std::string();
    if (resolved.empty()) return std::nullopt;

    if (store_)
      for (RunRecord& run : store_->with_results_of(resolved, campaign_.sweep.points[task.point]))
        if (!inputs_.changed(run.inputs)) return std::move(run);
    if (std::optional<RunRecord> run = store_ ? run_with_other_metrics(*store_, task) : std::nullopt) {
      run->resolved = resolved;
      return run;
    }
    const RunRecord* run = known_ ? known_->with_results_of(resolved) : nullptr;
    return run ? std::optional(*run) : std::nullopt;
  }

  std::optional<RunRecord> run_with_other_metrics(const Store& store, SweepTask task) {
    return converted_run(campaign_, store.with_whole_results(results_key_of(campaign_, task)), inputs_);
  }

  std::size_t number_of(SweepTask task) const { return task.repetition * campaign_.sweep.points.size() + task.point; }
  SweepTask task_of(std::size_t number) const {
    const std::size_t points = campaign_.sweep.points.size();
    return {number % points, static_cast<std::uint32_t>(number / points)};
  }

  void keep_busy() {
    while (!interrupt_asked && !workers_.full() && doubtful_.empty()) {
      const std::optional<SweepTask> task = schedule_.next();
      if (!task && extend_search()) continue;
      if (!task) return;

      std::optional<RunRecord> run = equivalent_run(*task);
      if (!run || !reuse_run(campaign_, *task, *run)) {
        workers_.add(number_of(*task));
        continue;
      }

      write({*run});
      count_known(*run);
    }
  }

  void take(const Workers::Ended& ended) {
    // A scheduler can signal a worker before this process, so the run stays missing even if no signal follows.
    if (ended.interrupted) {
      state_.interrupted_runs++;
      return;
    }

    std::map<std::string, std::string> missing;
    RunRecord run = record_of(ended, missing);
    hints_.merge(missing);
    if (inputs_.changed(run.inputs)) {
      doubtful_.emplace_back(task_of(ended.tag), std::move(run));
    } else {
      accept(task_of(ended.tag), std::move(run));
    }
  }

  /// Python code that is still running may have changed the input, which would then be an output. So a run with a
  /// changed input waits until the other runs have ended.
  void settle_doubtful_runs() {
    if (!campaign_.python_hashes.empty() && !workers_.idle()) return;
    for (auto& [task, run] : std::exchange(doubtful_, {})) {
      if (const RunInput* input = inputs_.changed(run.inputs)) stop_for_change(inputs_.path_of(*input).string());
      accept(task, std::move(run));
    }
  }

  void accept(SweepTask task, RunRecord run) {
    assign_run(campaign_, task, run);
    schedule_.done(task, campaign_.stop_value(run));
    state_.done++;
    count(run);

    // A metric may belong to some points only, so each must have had its turn.
    if (tried_.insert(task.point).second && tried_.size() == points_.size())
      for (const auto& [name, hint] : hints_)
        if (!was_found(name)) callbacks_.metric_missing_so_far(name, hint);

    if (run.wall_time_s > kStoredEvery.count()) stored_at_ = {};
    if (options_.shard && run.verdict != "pass") {
      held_.hold(std::move(run), Clock::now());
    } else {
      batch_.push_back(std::move(run));
    }
  }

  void store_batch() {
    if (!batch_.empty()) {
      if (const InputFile* file = campaign_.inputs->changed_file()) stop_for_change(file->name);
      write(batch_);
      batch_.clear();
      stored_at_ = Clock::now();
    }

    if (store_) {
      store_->require_file();
      store_->checkpoint();
    }
  }

  void write(const std::vector<RunRecord>& runs) {
    if (store_) store_->add(runs);
    if (journal_) journal_->add(runs);
  }

  [[noreturn]] static void stop_for_change(const std::string& file) {
    throw UserError(fmt::format(
        "{} changed during the sweep\n      = no run that may have seen the change was stored; run the sweep again",
        file));
  }

  const Campaign& campaign_;
  const SweepRunOptions& options_;
  const SweepRunCallbacks& callbacks_;
  const std::vector<std::size_t> points_;
  Schedule schedule_;
  RunInputs inputs_;
  std::optional<Store> store_;
  std::optional<JournalWriter> journal_;
  std::optional<KnownRuns> known_;  ///< only for a shard
  bool has_other_designs_ = false;
  ForkServerPool workers_;
  SweepRunState state_;
  ProgressTally progress_;                                         ///< only with a `limit`, as are the next three
  std::set<std::size_t> searched_;                                 ///< the points in the schedule
  std::size_t unsearched_points_ = 0;                              ///< the points that the search can still need
  std::map<std::size_t, std::vector<RunRecord>> unsearched_runs_;  ///< the stored runs of the other points
  std::vector<std::pair<SweepTask, RunRecord>> doubtful_;          ///< See settle_doubtful_runs().
  std::vector<RunRecord> batch_;
  HeldRuns held_;
  Clock::time_point stored_at_;
  std::map<std::string, std::string> hints_;  ///< for metrics that some run did not have
  std::set<std::size_t> tried_;               ///< points that had a run in this call
  std::set<std::string> found_;               ///< metrics that some run had
};

}  // namespace

SweepRunState run_sweep(const Campaign& campaign, const SweepRunOptions& options, const SweepRunCallbacks& callbacks) {
  return SweepRunner(campaign, options, callbacks).run();
}

}  // namespace conclave
