// The runs of a sweep that are done, against those that its plan asks for.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tools/sweep/design/where.hpp"
#include "tools/sweep/statistics/limit_search.hpp"
#include "tools/sweep/statistics/pooled_percentile.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

struct RunProgress {
  std::uint64_t done = 0;
  std::uint64_t planned = 0;
  bool at_most = false;  ///< a stop rule or a search may need fewer than `planned`
  bool unknown = false;  ///< the oldest plans do not have their repetitions; `planned` is then a lower bound

  bool complete() const { return done == planned; }
  RunProgress& operator+=(const RunProgress& other);
  /// For example `4 of 20 runs are done`, or `4 of at most 200 runs are done`.
  std::string text() const;
};

class ProgressTally {
 public:
  /// Runs may come in any order. Requires that the plan includes the run.
  void add(const SweepPlan& plan, const RunRecord& run);
  RunProgress of_point(const SweepPlan& plan, std::size_t point) const;
  /// The progress of the points that `where` selects. Its conditions on runs do not count.
  RunProgress total(const SweepPlan& plan, const Where& where = {}) const;
  /// See MetRuns.
  std::optional<std::size_t> met_runs(const SweepPlan& plan, std::size_t point) const;
  /// The limits as far as the runs so far determine them. Those without a point that `where` selects are left out.
  std::vector<Limit> limits(const SweepPlan& plan, const Where& where = {}) const;

 private:
  struct PointRuns {
    std::uint64_t count = 0;
    std::size_t met = 0;                                      ///< the runs that meet the target of the plan's `limit`
    std::map<std::uint64_t, std::optional<RunValue>> values;  ///< the stop rule's metric, by repetition
    mutable std::optional<bool> is_settled;  ///< The stop rule's answer is kept, because it may resample the runs.
  };
  std::map<std::size_t, PointRuns> points_;
};

}  // namespace conclave
