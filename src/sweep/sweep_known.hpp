// What is known of a sweep's runs: by its database, and by journals that may not be merged yet.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sweep/journal.hpp"
#include "sweep/schedule.hpp"
#include "sweep/sweep_campaign.hpp"

namespace conclave {

/// Each run once, by point and seed; one with results rather than one without.
class KnownRuns {
 public:
  /// Borrows the campaign.
  explicit KnownRuns(const Campaign& campaign);
  /// Nothing if there is no such file, or if it holds another sweep.
  void read_database(const std::filesystem::path& file);
  void read_journals(const std::vector<std::filesystem::path>& files);

  const JournalHead& head() const { return head_; }
  const std::map<std::pair<std::size_t, std::uint64_t>, RunRecord>& runs() const { return runs_; }
  /// Whether there are runs that have no place in this campaign.
  bool has_other_designs() const { return !of_other_designs_.empty(); }
  /// That of them that was made of this, or null.
  const RunRecord* with_results_of(const std::string& resolved) const;

 private:
  void add(std::size_t point, RunRecord&& run);
  /// The number that the run's point has in the campaign: points may have come and gone since. Nothing if it has none.
  std::optional<std::size_t> number_of(const SweepPlan& plan, const RunRecord& run);

  const Campaign& campaign_;
  const JournalHead head_;
  std::map<std::string, std::size_t> numbers_;  ///< of the points, by Point::key(); filled when it is needed
  std::map<std::pair<std::size_t, std::uint64_t>, RunRecord> runs_;
  std::map<std::string, RunRecord> of_other_designs_;  ///< by what they were made of
};

/// Tells the schedule of a run that is known. False if it is not one that counts: the point needs no more, the seed is
/// that of no repetition, or the run has no results and is to be done again.
bool tell(Schedule& schedule, const Campaign& campaign, const RunRecord& run, bool retry);

/// Which of `count` parts have runs that are still to be done, from 1.
std::set<std::uint32_t> open_parts(const Campaign& campaign, const KnownRuns& known, std::uint32_t count, bool retry);

}  // namespace conclave
