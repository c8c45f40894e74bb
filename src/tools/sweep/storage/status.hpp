// What a database holds of a sweep, and how far its jobs on a cluster are.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "tools/sweep/campaign.hpp"
#include "tools/sweep/cluster/slurm_log.hpp"
#include "tools/sweep/cluster/submission.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/running/precision_tally.hpp"
#include "tools/sweep/running/progress_tally.hpp"
#include "tools/sweep/statistics/tally.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

/// The stored plan, with the campaign's repetitions, title and figures. Throws UserError if the database holds
/// something else than the campaign asks for: another sweep of that name, or an earlier version of this one.
SweepPlan matching_plan(const Campaign& campaign, const Store& store, const std::filesystem::path& database);

/// The state of the parts of a submitted sweep.
struct PartsStatus {
  std::uint32_t count = 0;
  std::size_t done = 0, running = 0, waiting = 0;
  std::set<std::uint32_t> lost;  ///< the parts that are neither done nor queued
  bool cancelled = false;        ///< `sweep cancel` has ended the jobs, which explains the lost parts
  bool edited = false;           ///< the sweep or an input has changed since the submission
  bool needs_merge = false;      ///< the database lacks finished runs, and no merge job is queued
  std::map<std::string, std::set<std::uint32_t>> waiting_for{};  ///< The waiting parts, by Slurm's reason.
  std::string merge_waits_for{};             ///< Slurm's reason why the merge job waits, once all parts are done.
  std::map<std::uint32_t, SlurmLog> logs{};  ///< The logs of the lost parts, unless they were cancelled or edited.
  std::string other_folder{};                ///< The folder of sbatch's `--chdir`, if that is not the current one.
};

struct SweepStatus {
  RunTally tally;
  PrecisionTally precision;
  std::vector<std::size_t> runs_of_point;
  std::size_t other_runs = 0;
  std::optional<PartsStatus> parts;
  RunProgress progress{};  ///< counts all runs of the selected points
};

SweepStatus status_of_database(const Store& store, const SweepPlan& plan, const Where& where);

/// Also counts the runs in journals, and asks Slurm unless all are merged. Returns nothing if the jobs have ended and
/// another build of the program has run them, because only the database has their state then. Throws UserError.
std::optional<SweepStatus> status_of_submission(const Campaign& campaign, const std::filesystem::path& database,
                                                const Submission& submission, const Where& where);

}  // namespace conclave
