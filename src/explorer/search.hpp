// Searches for a schedule under which a check fails, in generations. Each shares its schedules among several methods:
// single deviations, random faults, and variations of the schedules that reached something new.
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

#include "explorer/search_job.hpp"
#include "explorer/search_state.hpp"

namespace conclave {

struct SearchOptions {
  SearchMethod method = SearchMethod::all;
  std::uint64_t schedules = 1'000'000;
  bool has_views = false;  ///< see Survey
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  const SearchState* known = nullptr;  ///< to go on with
  /// Told what another search can go on with.
  std::function<void(const SearchState&)> remember{};
  std::uint64_t outage_events = 0;  ///< see OutagePlan
};

/// A process of the search ended abnormally.
struct SearchCrash {
  std::string cause;
  std::optional<Schedule> schedule{};  ///< that it was executing
  SearchWorkload workload = SearchWorkload::concurrent;
};

struct SearchResult {
  std::optional<Counterexample> found;  ///< the first in the order of the search
  SearchState state;
  std::set<std::uint32_t> examined;  ///< the checks that were not vacuous in some execution
  std::uint64_t cut = 0;             ///< executions of this call that reached kExecutionEventsMax
  std::optional<SearchCrash> crash;
  SeenAdvisories advisories;  ///< of the executions of this call
};

/// Ends within about a second once the context's control says so. Requires that this process has no SimGrid engine.
SearchResult search(const SearchContext& context, const SearchOptions& options);

}  // namespace conclave
