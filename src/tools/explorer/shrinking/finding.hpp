// Turns a failing schedule into a short, confirmed scenario. It writes no file.
//
// A counterexample of a protocol that draws random numbers, such as Raft's election timeouts, often needs its seed. If
// one is long, or depends on its seed or on exact latencies, a few more searches look for a better one. Each takes at
// most `--schedules`, and is not counted in `schedules` or saved in `--state`. If the failure does not recur with the
// same schedule, a warning says that the code is not deterministic.
#pragma once

#include <optional>

#include "simulator/scenario/files/input_files.hpp"
#include "tools/explorer/exploration.hpp"
#include "tools/explorer/search.hpp"

namespace conclave {

/// Converts executions of one variant into scenario documents, whose paths are relative to `request.out`.
struct SearchedDocuments {
  const ExplorationOptions& request;
  const InputRecord& inputs;
  const SearchVariant& variant;

  /// The scenario's own faults, and then those of the schedule. See as_faults() for `layered`.
  FaultCase case_of(const Schedule& schedule, bool layered = false) const;
  /// The document for a run until `stop_at`. An execution that the search had to stop ends at `cut_at` instead.
  Value of(const FaultCase& faults, Duration stop_at, std::optional<Time> cut_at = std::nullopt) const;
  /// The document with the overrides `set`.
  Value of(const FaultCase& faults, const std::vector<std::string>& set) const;
  /// The command that runs the user's file as the search has executed it under this schedule.
  std::string command(const Schedule& schedule, bool layered) const;
};

/// Shrinks and confirms `first`, which a search with these options found after `schedules` schedules. Further searches
/// may replace it by a better one. If shrinking or confirming ends with an error, it returns `first` unconfirmed.
Finding best_finding(const ExplorationOptions& request, const InputRecord& inputs, const SearchContext& context,
                     SearchOptions options, const Counterexample& first, std::uint64_t schedules);

}  // namespace conclave
