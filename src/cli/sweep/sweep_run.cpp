// conclave sweep run FILE: does what is not done yet. Killed at any moment and run again, it goes on where it was.

#include <fmt/format.h>

#include <chrono>
#include <map>

#include "cli/commands.hpp"
#include "cli/progress.hpp"
#include "cli/style.hpp"
#include "cli/sweep/sweep.hpp"
#include "core/units.hpp"
#include "engine/platform/simgrid_engine.hpp"
#include "process/fork_server.hpp"
#include "process/interrupt.hpp"
#include "sweep/cluster/sweep_shard.hpp"
#include "sweep/journal.hpp"
#include "sweep/schedule.hpp"
#include "sweep/sweep_campaign.hpp"
#include "sweep/sweep_known.hpp"
#include "sweep/sweep_point.hpp"
#include "sweep/where.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace {

/// Runs without results that are shown: after that many, they are counted.
constexpr std::size_t kFailuresShown = 10;

using Clock = std::chrono::steady_clock;

/// Runs that are shorter than this are stored some at a time. Who is killed does so much again.
constexpr std::chrono::duration<double> kStoredEvery{0.1};

struct SweepRunCommand {
  std::string file;
  std::string database;
  std::string shard;
  std::string journals;
  std::string where;
  std::uint64_t confirm = 0;
  bool retry = false;
  unsigned jobs = 1;
};

/// Where results go: a database, or the journal of a shard.
struct Sink {
  std::optional<Store> store;
  std::optional<JournalWriter> journal;

  void add(const std::vector<RunRecord>& runs) {
    if (store) store->add(runs);
    if (journal) journal->add(runs);
  }
};

/// `3 h 20 min`, `1 min 5 s`, `8 s`
std::string duration_text(double seconds) {
  const auto whole = static_cast<std::uint64_t>(seconds + 0.5);
  if (whole >= 3600) return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
  if (whole >= 60) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} s", whole);
}

class SweepRun {
 public:
  SweepRun(const SweepRunCommand& command, const Campaign& campaign, const Where& where, std::optional<Shard> shard)
      : command_(command),
        campaign_(campaign),
        shard_(shard),
        points_(chosen(campaign, where, shard)),
        schedule_(campaign.sweep, points_),
        workers_(std::min<std::uint64_t>(command.jobs, schedule_.left()),
                 {.prepare = [this] { prepare_runs(); },
                  .job = [this](std::size_t number) { return run_task(task_of(number)); },
                  .time_limit = campaign.sweep.time_limit,
                  .memory_limit_bytes = campaign.sweep.memory_limit.value_or(ByteCount{0}).bytes}) {}

  /// Throws StoreError and OutputError.
  int run() {
    shard_ ? open_journal() : open_database();
    while (true) {
      keep_busy();
      if (interrupt_asked || workers_.idle()) break;
      const std::vector<Workers::Ended> ended = workers_.wait();
      if (!of_other_designs_) keep_busy();  // what has ended is read and stored while the next runs go on
      take(ended);
      if (store_is_due()) store();
      progress_.show([this] { return standing(); });
    }
    store();
    progress_.clear();
    if (sink_.store) sink_.store->hide_surplus();
    return conclude();
  }

 private:
  void keep_busy() {
    while (!interrupt_asked && !workers_.full() && start_next()) {
    }
  }

  /// How many runs are done, how fast, how long it will take.
  std::string standing() const {
    const double rate = static_cast<double>(done_) / progress_.seconds();
    std::string text = fmt::format("{} runs done, {} at most to do · {:.1f} runs/s", done_, schedule_.left(), rate);
    if (done_ > 0) text += fmt::format(" · {} left", duration_text(static_cast<double>(schedule_.left()) / rate));
    if (failed_ > 0) text += fmt::format(" · {} without results", failed_);
    return text;
  }

  static std::vector<std::size_t> chosen(const Campaign& campaign, const Where& where, std::optional<Shard> shard) {
    std::vector<std::size_t> numbers;
    for (std::size_t i = 0; i < campaign.sweep.points.size(); i++)
      if (where.has(campaign.sweep.points[i], i) && (!shard || shard->has(i))) numbers.push_back(i);
    return numbers;
  }

  void open_database() {
    database_ =
        command_.database.empty() ? default_database(campaign_.sweep.name) : std::filesystem::path(command_.database);
    sink_.store.emplace(database_, Store::Access::write);
    sink_.store->plan(campaign_.plan);
    if (command_.retry) sink_.store->forget_failed();
    sink_.store->each_run([&](RunRecord&& run) { known(run); }, true);
    of_other_designs_ = sink_.store->other_runs() > 0;
  }

  void open_journal() {
    const std::filesystem::path folder = command_.journals.empty() ? "results" : command_.journals;
    of_journals_.emplace(campaign_);
    of_journals_->read_journals(find_journals(folder, of_journals_->head(), *shard_));
    if (!command_.database.empty()) of_journals_->read_database(command_.database);
    for (const auto& [place, run] : of_journals_->runs()) known(run);
    of_other_designs_ = of_journals_->has_other_designs();
    if (schedule_.left() > 0) sink_.journal.emplace(folder, campaign_.plan, *shard_);
  }

  void known(const RunRecord& run) { known_ += tell(schedule_, campaign_, run, command_.retry); }

  /// The results of a run of another design that comes to the same: an axis may hold the scenario's own value.
  std::optional<RunRecord> same_results(const SweepTask& task) const {
    if (!of_other_designs_) return std::nullopt;
    const std::string resolved =
        resolved_key(campaign_, campaign_.sweep.points[task.point], campaign_.seed(task.repetition));
    if (resolved.empty()) return std::nullopt;
    if (sink_.store) return sink_.store->with_results_of(resolved);
    const RunRecord* run = of_journals_->with_results_of(resolved);
    return run ? std::optional(*run) : std::nullopt;
  }

  /// Gives the run its place in this sweep.
  void place(RunRecord& run, const SweepTask& task) const {
    run.point = task.point;
    run.seed = campaign_.seed(task.repetition);
    run.key = run_key(campaign_.plan.provenance, campaign_.sweep.points[task.point], run.seed);
  }

  /// A task as a number, for the fork servers.
  std::size_t number_of(const SweepTask& task) const {
    return task.repetition * campaign_.sweep.points.size() + task.point;
  }
  SweepTask task_of(std::size_t number) const {
    const std::size_t points = campaign_.sweep.points.size();
    return {number % points, static_cast<std::uint32_t>(number / points)};
  }
  /// What is the same in every run is done once.
  void prepare_runs() const {
    prepare_engine();
    if (!points_.empty()) resolved_key(campaign_, campaign_.sweep.points[points_[0]], campaign_.seed(0));
  }
  std::string run_task(const SweepTask& task) const {
    return run_point(campaign_, campaign_.sweep.points[task.point], campaign_.seed(task.repetition));
  }

  bool start_next() {
    const std::optional<SweepTask> task = schedule_.next();
    if (!task) return false;
    if (std::optional<RunRecord> run = same_results(*task)) {
      place(*run, *task);
      sink_.add({*run});
      known(*run);
      return true;
    }
    workers_.add(number_of(*task));
    return true;
  }

  void take(const std::vector<Workers::Ended>& all) {
    for (const Workers::Ended& ended : all) {
      const SweepTask task = task_of(ended.tag);
      RunRecord run = record_of(ended, missing_);
      place(run, task);
      for (const Metric& metric : run.metrics) found_.insert(metric.name);
      schedule_.done(task, campaign_.stop_value(run));
      done_++;
      if (!run.ok()) show_failure(run);
      if (run.wall_time_s > kStoredEvery.count()) stored_at_ = {};  // at once
      to_store_.push_back(std::move(run));
    }
    warn_of_missing();
  }

  bool store_is_due() const { return of_other_designs_ || Clock::now() - stored_at_ >= kStoredEvery; }

  void store() {
    if (to_store_.empty()) return;
    sink_.add(to_store_);
    to_store_.clear();
    stored_at_ = Clock::now();
  }

  /// Once for each metric: a name that is written wrongly is better known before a long sweep than after it.
  void warn_of_missing() {
    for (const auto& [name, hint] : missing_) {
      if (found_.contains(name) || !warned_.insert(name).second) continue;
      progress_.clear();
      fmt::print(stderr, "conclave: warning: no run has the metric `{}` so far{}{}\n", name, hint.empty() ? "" : "; ",
                 hint);
    }
  }

  void show_failure(const RunRecord& run) {
    progress_.clear();
    if (++failed_ <= kFailuresShown) {
      const Point& point = campaign_.sweep.points[run.point];
      fmt::print("{} {}: {} seed={}: {}\n    repeat: {}\n", Style(colour_allowed(stdout)).red("✘"), run.status,
                 point.text(), run.seed, run.reason, campaign_.repeat_command(point, run.seed));
    }
    if (failed_ == kFailuresShown + 1) fmt::print("further runs without results are only counted\n");
  }

  int conclude() {
    const double seconds = std::max(progress_.seconds(), 1e-6);
    fmt::print("{} points: {} runs done in {:.1f} s ({:.1f} a second), {} without results; {} were there before\n",
               points_.size(), done_, seconds, static_cast<double>(done_) / seconds, failed_, known_);
    if (interrupt_asked) {
      fmt::print("interrupted: run it again to go on\n");
      return kExitInterrupted;
    }
    if (sink_.journal) fmt::print("journal   {}\n", sink_.journal->publish().string());
    if (sink_.store) fmt::print("database  {}\n", database_.string());
    bool good = failed_ == 0;
    for (const auto& [name, hint] : missing_) {
      if (found_.contains(name)) continue;
      good = false;
      fmt::print(stderr, "conclave: error: no run has the metric `{}`{}{}\n", name, hint.empty() ? "" : "; ", hint);
    }
    return good ? kExitOk : kExitCheckFailed;
  }

  const SweepRunCommand& command_;
  const Campaign& campaign_;
  const std::optional<Shard> shard_;
  std::filesystem::path database_;
  Sink sink_;
  const std::vector<std::size_t> points_;  ///< that are meant, by number
  Schedule schedule_;
  std::optional<KnownRuns> of_journals_;  ///< of a shard
  bool of_other_designs_ = false;         ///< runs are there whose results may be those of others
  ForkServerPool workers_;
  Progress progress_;
  std::vector<RunRecord> to_store_;
  Clock::time_point stored_at_;
  std::map<std::string, std::string> missing_;  ///< metrics that some run did not have, with hints
  std::set<std::string> found_;                 ///< metrics that some run had
  std::set<std::string> warned_;                ///< metrics that were said to be missing
  std::uint64_t done_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t known_ = 0;
};

int execute(const SweepRunCommand& command) {
  const auto campaign = load_campaign(command.file);
  if (!campaign || !is_confirmed(campaign->sweep, command.confirm)) return kExitUsage;
  const Where where = chosen_by(command.where, campaign->sweep.paths);
  std::optional<Shard> shard;
  if (!command.shard.empty()) shard = read_shard(command.shard);
  hear_interrupts();
  return SweepRun(command, *campaign, where, shard).run();
}

}  // namespace

void add_sweep_run(const Command& sweep) {
  auto command = std::make_shared<SweepRunCommand>();
  const Command run = sweep.add("run", "do the runs of a sweep that are not done yet");
  run.option("FILE", command->file, "sweep in YAML").shipped().required();
  run.option("--db", command->database, "database for the results (default: results/NAME.sqlite)");
  run.jobs(command->jobs);
  run.option("--where", command->where, "only points such as 'count >= 7 and latency = 1ms'");
  run.option("--confirm", command->confirm, "the number of runs of a sweep that has very many");
  run.flag("--retry", command->retry, "do again what ended without results");
  const Option shard = run.option("--shard", command->shard,
                                  "I/N: only the I-th of N parts, into a journal; auto: as Slurm, PBS or SGE say");
  run.option("--journals", command->journals, "folder for the journals of shards (default: results)").needs(shard);
  run.runs([command] { return execute(*command); });
}

}  // namespace conclave
