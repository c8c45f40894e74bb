// The letters that qualify an estimate. The console, the paper's tables, the page and its files all take them from
// here.
//
// `I` ignores work that is merely in flight at the end, and `S` counts only the runs with results.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "tools/sweep/statistics/point_statistics.hpp"

namespace conclave {

/// Returns the marks of a point's estimate, such as `F3 IS`. `complete` is false if some of its runs are not done. Only
/// a duration omits incomplete work.
std::string estimate_marks(const PointCaveats& caveats, const PointEstimate& estimate, bool complete, bool is_duration);

/// Returns the mark that says why an estimate or a change has no value, or an empty text.
std::string absence_mark(const PointEstimate& estimate);

/// Returns the mark of the `paired` difference between two estimates, or an empty text.
std::string difference_mark(const PointEstimate& paired, const PointEstimate& own, const PointEstimate& baseline);

/// The meaning of each letter. It begins with the name of the mark and a colon.
const std::map<char, std::string_view>& mark_meanings();

}  // namespace conclave
