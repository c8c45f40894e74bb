// Submits the missing runs of a sweep to Slurm: job arrays whose tasks are shards, and one job that merges their
// journals.
//
// The tasks get equal shares of the runs, or of the points if there is a stop rule. Each does as many runs at once as
// `--cpus-per-task` says, or else as it has CPUs on its node, such as all with `--exclusive`. Once all runs are done,
// neither `status` nor `submit` needs Slurm.
//
// Options are kept for the next submission, except `--dependency`, `--begin`, `--deadline` and `--hold`. Queued tasks
// keep their options, so a changed option that no task would get is refused. With `--clusters=NAMES`, the merge job,
// `status` and `cancel` use the cluster that Slurm chose.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "tools/sweep/campaign.hpp"

namespace conclave {

/// `journals`, `parts`, `max_running` and `sbatch` default to those of the previous submission.
struct SubmitOptions {
  std::filesystem::path database;
  std::string journals;
  unsigned parts = 0;
  unsigned max_running = 0;
  std::vector<std::string> sbatch;
  std::uint64_t confirm = 0;   ///< passed on to the jobs
  bool reset_options = false;  ///< forget the previous `sbatch` and `max_running`
  bool retry = false;
  bool force = false;
  bool dry_run = false;
};

struct SubmitResult {
  std::size_t parts_submitted = 0;
  std::uint32_t parts = 0;
  std::vector<std::string> arrays;  ///< job IDs
  std::string merge;
  std::string script;        ///< the shell commands of a dry run
  bool jobs_queued = false;  ///< earlier jobs have not ended
  bool merged_now = false;   ///< all runs were done, and the database has been brought up to date
};

/// `note` gets remarks for the user. Throws UserError.
SubmitResult submit_sweep(const Campaign& campaign, const SubmitOptions& options,
                          const std::function<void(const std::string&)>& note);

}  // namespace conclave
