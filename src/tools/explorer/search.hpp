// Searches for a schedule under which a check fails. The search runs in generations, each of which divides its
// schedules among several methods: single deviations, random faults, and variations of schedules that reached new
// coverage.
//
// Each method has a fixed share of a generation. Giving more to the methods that reach the most new coverage would
// favour those that produce many trivial variations.
//
// The search is deterministic. A generation depends only on the state at its start, so neither the number of processes
// nor their speed changes the result.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/explorer/search_job.hpp"
#include "tools/explorer/search_state.hpp"

namespace conclave {

struct SearchOptions {
  SearchMethod method = SearchMethod::all;
  std::uint64_t schedules = 1'000'000;  ///< in addition to those of `known`
  bool has_views = false;               ///< see Survey
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  const SearchState* known = nullptr;  ///< a saved state to resume from, or null
  /// Called with the state from which a later search can resume.
  std::function<void(const SearchState&)> remember{};
  std::uint64_t outage_events = 0;  ///< see OutagePlan
};

/// A process of the search ended abnormally.
struct SearchCrash {
  std::string cause;
  std::optional<Schedule> schedule{};  ///< the schedule that it was executing
  SearchWorkload workload = SearchWorkload::concurrent;
  bool endless = false;  ///< a StepWatch has ended it
};

struct SearchResult {
  std::optional<Counterexample> found;  ///< the first in the order of the search
  SearchState state;
  std::set<std::uint32_t> examined;  ///< the checks that were not vacuous in some execution
  std::uint64_t cut = 0;             ///< executions of this call that reached kExecutionEventsMax
  std::optional<SearchCrash> crash;
  SeenAdvisories advisories;  ///< the advisories of this call's executions
  /// True if the search was stopped with work left, before this call had completed a schedule with faults.
  bool tried_nothing = false;
  /// With this limit of schedules, a new search still reaches `found`. It can exceed the number of executed schedules,
  /// because the jobs of the last generation share a limit. Nothing for a resumed search.
  std::optional<std::uint64_t> budget;
};

/// Runs the search. When `context.control` asks it to stop, it returns about a second after the running steps have
/// ended. Requires a limit of steps there, and that this process has no SimGrid engine.
SearchResult search(const SearchContext& context, const SearchOptions& options);

}  // namespace conclave
