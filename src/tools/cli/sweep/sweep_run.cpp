// conclave sweep run FILE: does what is not done yet. Killed at any moment and run again, it goes on where it was.

#include <fmt/format.h>

#include "core/text/wording.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/style.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/cluster/sweep_shard.hpp"
#include "tools/sweep/running/runner.hpp"

namespace conclave {

namespace {

/// Runs without results that are shown: after that many, they are counted.
constexpr std::size_t kFailuresShown = 10;

struct SweepRunCommand {
  std::string file;
  std::string database;
  std::string shard;
  std::string journals = "results";
  std::string where;
  std::string campaign;
  std::uint64_t confirm = 0;
  bool retry = false;
  bool force = false;
  bool quiet = false;
  unsigned jobs = 1;
};

/// `3 h 20 min`, `1 min 5 s`, `8 s`
std::string duration_text(double seconds) {
  const auto whole = static_cast<std::uint64_t>(seconds + 0.5);
  if (whole >= 3600) return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
  if (whole >= 60) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} s", whole);
}

std::string missing_metric_text(const std::string& name, std::string_view when, const std::string& hint) {
  return fmt::format("no run has the metric `{}`{}{}{}", name, when, hint.empty() ? "" : "; ", hint);
}

class SweepConsole {
 public:
  SweepConsole(const SweepPlan& plan, bool quiet) : plan_(plan), quiet_(quiet) {}

  SweepRunCallbacks callbacks() {
    return {.without_results = [this](const RunRecord& run) { show_failure(run); },
            .metric_missing_so_far =
                [this](const std::string& name, const std::string& hint) {
                  progress_.clear();
                  print_sweep_warning(missing_metric_text(name, " so far", hint));
                },
            .progress =
                [this](const SweepRunState& state) {
                  progress_.show([&] { return sweep_progress_text(state, progress_.seconds()); });
                },
            .note =
                [this](const std::string& text) {
                  if (!quiet_) print_sweep_note(text);
                }};
  }

  /// Returns the exit code.
  int conclude(const SweepRunState& state, const SweepRunOptions& options) {
    progress_.clear();
    const double seconds = std::max(progress_.seconds(), 1e-6);
    fmt::print("{}: {} done in {:.1f} s ({:.1f} per second){}{}\n", counted(state.points, "point"),
               counted(state.done, "run"), seconds, static_cast<double>(state.done) / seconds,
               state.tally.without_results > 0 ? fmt::format(", {} without results", state.tally.without_results) : "",
               state.known > 0 ? fmt::format("; {} reused", state.known) : "");

    if (quiet_) {
      print_failed_checks(state.tally, plan_);
    } else {
      print_results(state, options);
    }

    if (state.interrupted) {
      if (state.interrupted_runs > 0)
        fmt::print("a signal ended {}, of which nothing is stored\n", counted(state.interrupted_runs, "run"));
      fmt::print("interrupted: run it again to go on\n");
      return kExitInterrupted;
    }

    if (!quiet_ && !state.journal.empty()) fmt::print("journal   {}\n", state.journal.string());
    if (!quiet_ && !options.shard) fmt::print("database  {}\n", options.database.string());
    const std::uint64_t disturbed = state.tally.statuses.of(RunStatus::machine_fault);
    if (disturbed > 0) fmt::print("the same command repeats {} with a machine fault\n", counted(disturbed, "run"));
    if (state.tally.without_results > disturbed && !options.retry)
      fmt::print("`--retry` repeats the runs without results\n");
    for (const auto& [name, hint] : state.missing_metrics)
      fmt::print(stderr, "conclave: error: {}\n", missing_metric_text(name, "", hint));
    return state.tally.without_results == 0 && state.missing_metrics.empty() ? kExitOk : kExitCheckFailed;
  }

  ~SweepConsole() { progress_.clear(); }

 private:
  void print_results(const SweepRunState& state, const SweepRunOptions& options) const {
    if (!options.shard && !state.interrupted)
      fmt::print("{}", sweep_answer_text(Store(options.database, Store::Access::read), plan_, options.where));
    print_plan_notes(plan_);
    print_checks_and_warnings(state.tally, plan_);
    print_precision(state.precision, plan_);
  }

  void show_failure(const RunRecord& run) {
    progress_.clear();
    if (++failures_ <= kFailuresShown)
      fmt::print("{} {}: {} seed={}: {}\n    reproduce: {}\n", Style(colour_allowed(stdout)).red("✘"), run.status,
                 plan_.points[run.point].text(), run.seed, run.reason, reproduce_command(plan_, run));
    if (failures_ == kFailuresShown + 1) fmt::print("further runs without results are only counted\n");
  }

  const SweepPlan& plan_;
  const bool quiet_;
  Progress progress_;
  std::size_t failures_ = 0;
};

int execute(const SweepRunCommand& command) {
  const auto campaign = open_campaign(command.file, SweepUse::run);
  if (!campaign || !is_confirmed(campaign->sweep, command.confirm)) return kExitUsage;
  if (!command.campaign.empty() && command.campaign != campaign->plan.provenance.campaign())
    throw UserError(fmt::format(
        "{} is no longer the campaign {}: the sweep, an input file or the program has changed\n      = submit it again",
        command.file, command.campaign));
  SweepRunOptions options{.database = command.database,
                          .journals = command.journals,
                          .where = points_chosen_by(command.where, campaign->plan),
                          .retry = command.retry,
                          .force = command.force,
                          .jobs = command.jobs};
  std::error_code failed;
  if (command.shard.empty()) {
    if (options.database.empty()) options.database = default_database(campaign->sweep.name);
    check_output(options.database, OutputKind::database, paths_of(*campaign->inputs), "--db");
  } else {
    require_divisible(campaign->sweep);
    options.shard = read_shard(command.shard);
    if (!options.database.empty() && !std::filesystem::exists(options.database, failed))
      print_sweep_warning(
          fmt::format("--db: {} does not exist; a shard only reads it, and writes a journal", command.database));
  }
  hear_interrupts();
  SweepConsole console(campaign->plan, command.quiet);
  return console.conclude(run_sweep(*campaign, options, console.callbacks()), options);
}

}  // namespace

std::string sweep_progress_text(const SweepRunState& state, double seconds) {
  const double rate = static_cast<double>(state.done) / seconds;
  std::string text = fmt::format("{} runs done, {} at most to do · {:.1f} runs/s", state.done, state.left, rate);
  if (state.done > 0) text += fmt::format(" · {} left", duration_text(static_cast<double>(state.left) / rate));
  if (state.tally.with_failed_checks() > 0)
    text += fmt::format(" · {} with failed checks", state.tally.with_failed_checks());
  if (state.tally.without_results > 0) text += fmt::format(" · {} without results", state.tally.without_results);
  return text;
}

void add_sweep_run(const Command& sweep) {
  auto command = std::make_shared<SweepRunCommand>();
  const Command run = sweep.add("run", "do the runs of a sweep that are not stored yet");
  run.option("FILE", command->file, "the sweep file").shipped().required();
  run.option("--db", command->database, "database for the results (default: results/NAME.sqlite)");
  run.jobs(command->jobs);
  run.option("--where", command->where, "select points, for example 'count >= 7 and latency = 1ms'");
  run.option("--confirm", command->confirm, "the number of runs; required for more than 10,000");
  run.flag("--retry", command->retry, "repeat the runs that ended without results");
  run.flag("--force", command->force, "repeat all selected runs; the stored ones are kept but not shown");
  run.flag("-q,--quiet", command->quiet, "print only the number of runs and the failures");
  const Option shard =
      run.option("--shard", command->shard,
                 "I/N: do the I-th of N parts and write a journal; auto: take I and N from the scheduler's job array");
  run.option("--journals", command->journals, "folder for the journals of shards (default: results)").needs(shard);
  run.option("--campaign", command->campaign,
             "do nothing unless the sweep and its inputs still have this hash (see `sweep plan --json`)");
  run.examples(
      "conclave sweep run loss.yaml                                  do the missing runs\n"
      "conclave sweep run loss.yaml --where 'count = 3' --force      repeat the runs of some points\n"
      "conclave sweep run loss.yaml --shard 2/4 --journals shards    do a quarter of the runs");
  run.runs([command] { return execute(*command); });
}

}  // namespace conclave
