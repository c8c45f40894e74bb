// The finished runs of a campaign: those in its database, and those in journals that may not be merged yet.
//
// New `metrics` are read from a run's stored results, which keep only the long lists that a metric or an expectation
// has read. The run is repeated if they lack a metric or its list, or if they exceeded 1 MiB. The same applies on a
// cluster.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tools/sweep/campaign.hpp"
#include "tools/sweep/running/schedule.hpp"
#include "tools/sweep/storage/journal.hpp"
#include "tools/sweep/storage/run_inputs.hpp"

namespace conclave {

/// Holds each run once, by point and seed. A later one replaces an earlier one, unless only the earlier has results.
/// Runs whose input files have changed are left out.
class KnownRuns {
 public:
  using Place = std::pair<std::size_t, std::uint64_t>;  ///< It holds a run's point and seed.

  /// Borrows the campaign.
  explicit KnownRuns(const Campaign& campaign);
  /// Does nothing if there is no such file. Call it before read_journals().
  void read_database(const std::filesystem::path& file);
  void read_journals(const std::vector<std::filesystem::path>& files);

  /// Converts stored runs that differ only in their metrics, as far as the shard lacks runs of these points. Call it
  /// last.
  void read_other_metrics(const std::vector<std::size_t>& points, Shard shard);
  /// Does all three steps, for the whole campaign.
  void read_all(const std::filesystem::path& database, const std::filesystem::path& journals);

  const JournalHead& head() const { return head_; }
  const std::map<Place, RunRecord>& runs() const { return runs_; }
  /// The runs of read_other_metrics(), which neither the database nor a journal has in this form.
  std::vector<RunRecord> converted_runs() const { return runs_at(converted_); }
  /// The runs that the database lacks, or has only without results.
  std::vector<RunRecord> unmerged_runs() const { return runs_at(unmerged_); }
  /// Whether the database shows this campaign, with all known runs.
  bool database_is_current() const { return plan_is_current_ && unmerged_.empty(); }
  /// Whether journals have runs that are not part of this campaign.
  bool has_other_designs() const { return !of_other_designs_.empty(); }
  /// The run of another campaign with this RunRecord::resolved, or null.
  const RunRecord* with_results_of(const std::string& resolved) const;

 private:
  /// Returns whether the run was missing or had no results before.
  bool add(RunRecord&& run);
  std::vector<RunRecord> runs_at(const std::set<Place>& places) const;
  /// The number of the run's point in the campaign, which may have other points than `plan`.
  std::optional<std::size_t> number_of(const SweepPlan& plan, const RunRecord& run);

  const Campaign& campaign_;
  const JournalHead head_;
  RunInputs inputs_;
  std::map<std::string, std::size_t> numbers_;  ///< the points' numbers, by Point::key(); filled on demand
  std::map<Place, RunRecord> runs_;
  std::set<Place> converted_, unmerged_;
  std::map<std::string, RunRecord> of_other_metrics_;  ///< The key is RunRecord::results_key.
  std::filesystem::path database_of_others_;           ///< It is empty unless the database has runs of other campaigns.
  std::map<std::string, RunRecord> of_other_designs_;  ///< The key is RunRecord::resolved.
  bool plan_is_current_ = false;
};

/// Marks a finished run as done. Returns false if it does not count: the schedule does not need it, a fault of the
/// machine has ended it, or it has no results and `retry` is set.
bool mark_done(Schedule& schedule, const Campaign& campaign, const RunRecord& run, bool retry);

/// The shards, from 1 to `count`, that still have runs to do.
std::set<std::uint32_t> open_parts(const Campaign& campaign, const KnownRuns& known, std::uint32_t count, bool retry);

}  // namespace conclave
