// Does the runs of a sweep that are not done yet. It can be killed at any moment and then resumes.
//
// Runs that share a worker process give the same results as in separate ones.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "tools/sweep/campaign.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/running/precision_tally.hpp"
#include "tools/sweep/running/shard.hpp"
#include "tools/sweep/statistics/tally.hpp"

namespace conclave {

struct SweepRunOptions {
  /// Receives the results. A shard only reads it, and it may then be empty.
  std::filesystem::path database;
  std::optional<Shard> shard;
  std::filesystem::path journals;  ///< the folder for a shard's journal
  Where where;
  bool retry = false;  ///< repeat runs without results
  bool force = false;  ///< repeat all runs
  unsigned jobs = 1;
};

struct SweepRunState {
  std::size_t points = 0;   ///< selected by `where`, the shard and the search for a limit
  std::uint64_t done = 0;   ///< runs of this call
  std::uint64_t known = 0;  ///< runs that were stored before
  std::uint64_t left = 0;   ///< an upper bound
  RunTally tally;           ///< counts both kinds of run, so it depends only on what is stored
  PrecisionTally precision;
  std::map<std::string, std::string> missing_metrics;  ///< hints for the metrics that no run has; set at the end
  std::filesystem::path journal;                       ///< published by a shard that had runs to do
  std::uint64_t interrupted_runs = 0;  ///< SIGTERM, SIGINT or SIGHUP ended their workers, so they are not stored.
  bool interrupted = false;            ///< The sweep or one of its runs was interrupted.
};

struct SweepRunCallbacks {
  std::function<void(const RunRecord&)> without_results;  ///< also for runs that were stored before
  std::function<void(const std::string& name, const std::string& hint)> metric_missing_so_far;
  std::function<void(const SweepRunState&)> progress;
  std::function<void(const std::string&)> note;  ///< gets remarks for the user
};

/// Stops when `interrupt_asked` is set. Throws StoreError, OutputError, and UserError if a file that runs read from
/// disk changes meanwhile.
SweepRunState run_sweep(const Campaign& campaign, const SweepRunOptions& options, const SweepRunCallbacks& callbacks);

}  // namespace conclave
