// Searches for a schedule under which a check fails: first all schedules with one deviation, then, in generations, ones
// that add to those which came to a situation that nobody had seen before.
//
// Deterministic: a generation is drawn from what is known when it begins, so neither the number of processes nor who
// is quicker changes what is found.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "explorer/adversary.hpp"
#include "explorer/search_control.hpp"
#include "explorer/search_state.hpp"

namespace conclave {

/// How schedules are chosen: as described above, or one way alone, to compare them.
enum class SearchMethod { all, single, varied, by_view, twins };

struct SearchOptions {
  SearchMethod method = SearchMethod::all;
  std::uint64_t schedules = 1'000'000;
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  const SearchState* known = nullptr;  ///< to go on with
  /// Told what another search can go on with.
  std::function<void(const SearchState&)> remember{};
};

struct SearchResult {
  std::optional<Counterexample> found;  ///< the first in the order of the search
  SearchState state;
  std::set<std::uint32_t> examined;  ///< the checks that were not vacuous in some execution
  std::vector<std::string> crashes;  ///< how processes ended that should not have
};

/// Ends within about a second once `control` says so. Sets the stop condition of the runner.
SearchResult search(ScheduleRunner& runner, const Adversary& adversary, const SearchOptions& options,
                    const SearchControl& control);

}  // namespace conclave
