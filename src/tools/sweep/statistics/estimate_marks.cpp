#include "tools/sweep/statistics/estimate_marks.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

std::string estimate_marks(const PointCaveats& caveats, const PointEstimate& estimate, bool complete,
                           bool is_duration) {
  std::string letters;
  if (caveats.incomplete > 0 && is_duration) letters += 'I';
  if ((estimate.values < caveats.with_results && estimate.absence.empty()) || !complete) letters += 'M';
  if (caveats.partly_counted > 0) letters += 'N';
  if (caveats.is_saturated()) letters += 'S';
  letters += absence_mark(estimate);

  if (caveats.failed == 0) return letters;
  return fmt::format("F{}{}{}", caveats.failed, letters.empty() ? "" : " ", letters);
}

std::string absence_mark(const PointEstimate& estimate) {
  if (estimate.absence.empty()) return "";
  return estimate.units > 0 ? "T" : "Z";  // Only a percentile counts its units.
}

std::string difference_mark(const PointEstimate& paired, const PointEstimate& own, const PointEstimate& baseline) {
  return paired.absence.empty() && paired.values < std::max(own.values, baseline.values) ? "U" : absence_mark(paired);
}

const std::map<char, std::string_view>& mark_meanings() {
  static const std::map<char, std::string_view> meanings{
      {'F', "failed: this many runs failed a check or have no results"},
      {'I', "incomplete: a run has failed, dropped or overdue work, which its latency omits"},
      {'M', "missing: some runs are not done, or lack the metric"},
      {'N', "not counted: a run leaves out work of agents that were Byzantine or down"},
      {'S', "saturated: the backlog kept growing, so the latency depends on the length of the run"},
      {'T', kTooFewUnits},
      {'U', "unpaired: the difference omits seeds for which only one design has a value"},
      {'Z', "zero: there is no change in per cent, because the first design's interval includes 0"}};
  return meanings;
}

}  // namespace conclave
