// conclave sweep merge DB JOURNAL…: folds what the shards of a sweep have found into one database.

#include <fmt/format.h>

#include "core/text/wording.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/storage/merge.hpp"

namespace conclave {

namespace {

struct SweepMergeCommand {
  std::string database;
  std::vector<std::string> journals;
  std::string campaign;
};

int execute(const SweepMergeCommand& command) {
  const std::vector<std::filesystem::path> files = journals_in(command.journals);
  check_output(command.database, OutputKind::database, files, "the first argument");
  const MergeResult merged = merge_journals(command.database, files, command.campaign);
  if (merged.kept) print_sweep_note(merged.kept->text());
  fmt::print("{} of {} {} in {}\n", counted(merged.runs, "run"), counted(merged.journals, "journal"),
             merged.runs == 1 ? "is" : "are", command.database);
  if (merged.superseded_journals > 0)
    fmt::print("left out {} with earlier `metrics`; the database has these runs with the current ones\n",
               counted(merged.superseded_journals, "journal"));
  if (merged.points_without_runs > 0)
    fmt::print("{} of {} points have no run yet\n", merged.points_without_runs, merged.points);
  for (const std::string& problem : merged.problems) fmt::print(stderr, "conclave: error: {}\n", problem);
  return merged.problems.empty() ? kExitOk : kExitUsage;
}

}  // namespace

void add_sweep_merge(const Command& sweep) {
  auto command = std::make_shared<SweepMergeCommand>();
  const Command merge = sweep.add("merge", "add the runs in the journals of shards to a database");
  merge.option("DB", command->database, "the database; it is created if it does not exist").required();
  merge.option("JOURNAL", command->journals, "journals, or folders of journals").required();
  merge.option("--campaign", command->campaign,
               "merge only this version of the sweep (see `sweep plan --json`) and make it the current one");
  merge.examples("conclave sweep merge results/loss.sqlite shards    merge all journals in the folder shards");
  merge.runs([command] { return execute(*command); });
}

}  // namespace conclave
