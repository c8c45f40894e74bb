// Decides whether a run measures its waits.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/results/result_detail.hpp"

namespace conclave {

/// The key below each kind of `work_timing`.
inline constexpr std::string_view kWaitsKey = "waits";

/// Unless something asks for its waits, a run with more steps that have effects does not measure them.
inline constexpr std::uint64_t kMeasuredStepsMax = 200'000;

/// Makes a run measure its waits however large it is, as `conclave run --waits` does.
inline void ask_for_waits(ResultDetail& detail) {
  detail.cover(".waits");
}

/// No result has this key. A ResultDetail that covers it declines the waits.
inline constexpr std::string_view kNoWaitsKey = "no_waits";

/// Keeps a run from measuring its waits unless something asks for them, as `conclave run --no-waits` does.
inline void decline_waits(ResultDetail& detail) {
  detail.cover(std::string(".").append(kNoWaitsKey));
}

/// True for a path into `work_timing.KIND.waits`.
inline bool names_waits(std::string_view path) {
  const std::size_t timing = path.find("work_timing.");
  const std::size_t dot = timing == path.npos ? timing : path.find('.', path.find('.', timing) + 1);
  return dot != path.npos && path.substr(dot + 1).starts_with(kWaitsKey);
}

/// True for a path into the results that follow from the waits too: the notes, the causes and the bottlenecks.
inline bool depends_on_waits(std::string_view path) {
  if (const std::size_t bracket = path.find('('); bracket != path.npos) path.remove_prefix(bracket + 1);
  return names_waits(path) || path.starts_with("advisories") || path.starts_with("notes") ||
         path.starts_with("causes") || (path.starts_with("work_timing.") && path.ends_with(".bottleneck"));
}

}  // namespace conclave
