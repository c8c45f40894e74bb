// Searches for a schedule under which a check fails: first all schedules with one deviation, then, in generations, ones
// that add to those which came to a situation that nobody had seen before.
//
// Deterministic: a generation is drawn from what is known when it begins, so neither the number of processes nor who
// is quicker changes what is found.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explorer/search_state.hpp"

namespace conclave {

/// How schedules are chosen: as described above, or one way alone, to compare them.
enum class SearchMethod { all, single, varied, by_view, twins };

struct SearchOptions {
  SearchMethod method = SearchMethod::all;
  std::uint64_t schedules = 1'000'000;
  std::uint32_t liars = 0;  ///< agents that may lie in one schedule
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  /// If this is not zero nothing is lost for ever: it arrives so much later.
  Duration kept{};
  const SearchState* known = nullptr;  ///< to go on with
  /// Told what another search can go on with.
  std::function<void(const SearchState&)> remember{};
  /// Asked between generations, with the schedules so far: true ends the search.
  std::function<bool(std::uint64_t)> enough{};
};

struct SearchResult {
  std::optional<Schedule> found;  ///< the first in the order of the search
  SearchState state;
  std::vector<std::string> crashes;  ///< how processes ended that should not have
};

SearchResult search(ScheduleRunner& runner, const SearchOptions& options);

}  // namespace conclave
