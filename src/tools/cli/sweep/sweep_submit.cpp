// conclave sweep submit FILE --jobs N: submits a sweep to Slurm and returns. conclave sweep cancel: cancels its jobs.

#include <fmt/format.h>

#include "core/text/join_text.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/cluster/submission.hpp"
#include "tools/sweep/cluster/submit.hpp"

namespace conclave {

namespace {

struct SweepSubmitCommand {
  std::string file;
  std::string database;
  SubmitOptions options;
};

struct SweepCancelCommand {
  std::string source;
  std::string database;
};

int execute(const SweepSubmitCommand& command) {
  const auto campaign = open_campaign(command.file, SweepUse::run);
  if (!campaign || !is_confirmed(campaign->sweep, command.options.confirm)) return kExitUsage;
  require_divisible(campaign->sweep);

  SubmitOptions options = command.options;
  options.database =
      command.database.empty() ? default_database(campaign->sweep.name) : std::filesystem::path(command.database);
  const InputPaths inputs = paths_of(*campaign->inputs);
  check_output(options.database, OutputKind::database, inputs, "--db");
  check_output(submission_file(options.database), OutputKind::other, inputs, "--db");

  const SubmitResult result = submit_sweep(*campaign, options, print_sweep_note);
  if (result.parts_submitted == 0) {
    fmt::print("nothing is missing{}\n", result.jobs_queued ? " that is not being done" : "");
    if (result.merged_now) fmt::print("merged the finished runs into {}\n", options.database.string());
    if (!result.merge.empty()) fmt::print("job {} merges the runs into {}\n", result.merge, options.database.string());
  } else if (options.dry_run) {
    fmt::print("{}", result.script);
  } else {
    fmt::print("submitted {} of {} parts as job{} {}; job {} merges them into {}\n", result.parts_submitted,
               result.parts, result.arrays.size() > 1 ? "s" : "", join_text(result.arrays, ", "), result.merge,
               options.database.string());
  }
  return kExitOk;
}

int execute(const SweepCancelCommand& command) {
  const QueuedParts cancelled = cancel_submission(source_database(command.source, command.database));
  if (cancelled.jobs.empty()) {
    fmt::print("no job of this sweep is running or waiting\n");
  } else {
    fmt::print("took back {} parts, of which {} were running; their finished runs are kept\n",
               cancelled.running.size() + cancelled.waiting.size(), cancelled.running.size());
  }
  return kExitOk;
}

}  // namespace

void add_sweep_submit(const Command& sweep) {
  auto command = std::make_shared<SweepSubmitCommand>();
  SubmitOptions& options = command->options;
  const Command submit = sweep.add("submit", "submit the missing runs of a sweep to Slurm");
  submit.option("FILE", command->file, "the sweep file").shipped().required();
  submit.option("-j,--jobs", options.parts, "number of array tasks that share the runs (default: as last time)")
      .between(1, 1'000'000);
  submit.option("--max-running", options.max_running, "number of tasks that may run at once (default: as last time)")
      .between(1, 1'000'000);
  submit.option("--db", command->database, "database for the results (default: results/NAME.sqlite)");
  submit.option("--journals", options.journals, "folder for journals and logs (default: results/NAME.parts)");
  submit.option("--confirm", options.confirm, "the number of runs; required for more than 10,000");
  submit.flag("--retry", options.retry, "also repeat the runs that ended without results");
  submit.flag("--force", options.force, "repeat all runs; the stored ones are kept but not shown");
  submit.flag("--reset-options", options.reset_options, "forget the previous sbatch options and --max-running");
  submit.flag("--dry-run", options.dry_run, "print the sbatch commands instead of running them");
  submit.option("OPTION", options.sbatch, "after `--`: options of sbatch; they are kept for later submissions");
  submit.examples(
      "conclave sweep submit loss.yaml --jobs 16 -- --time=2:00:00 --mem=4G    submit an array of 16 tasks\n"
      "conclave sweep submit loss.yaml --retry -- --time=4:00:00               again, with more time and the same "
      "memory");
  submit.runs([command] { return execute(*command); });
}

void add_sweep_cancel(const Command& sweep) {
  auto command = std::make_shared<SweepCancelCommand>();
  const Command cancel = sweep.add("cancel", "cancel the Slurm jobs of a sweep");
  cancel.option("DB", command->source, "a database, or a sweep file").shipped().required();
  cancel.option("--db", command->database, "the sweep file's database (default: results/NAME.sqlite)");
  cancel.examples("conclave sweep cancel loss.yaml    finished runs are kept; `sweep submit` does the others");
  cancel.runs([command] { return execute(*command); });
}

}  // namespace conclave
