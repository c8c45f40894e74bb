// Turns a failing schedule into a short, confirmed scenario. It writes no file.
#pragma once

#include <optional>

#include "explorer/exploration.hpp"
#include "explorer/search.hpp"
#include "scenario/files/input_files.hpp"

namespace conclave {

/// Writes executions of one variant as scenarios for the file `request.out`.
struct SearchedDocuments {
  const ExplorationOptions& request;
  const InputRecord& inputs;
  const SearchVariant& variant;

  /// The scenario's own faults, and then those of the schedule. See as_faults() for `layered`.
  FaultCase case_of(const Schedule& schedule, bool layered = false) const;
  /// For a run of this length. An execution that would not terminate ends at `cut_at`, where the search stopped it.
  Value of(const FaultCase& faults, Duration stop_at, std::optional<Time> cut_at = std::nullopt) const;
  /// With these overrides of the file.
  Value of(const FaultCase& faults, const std::vector<std::string>& set) const;
  /// The command that runs the user's file as the search has executed it under this schedule.
  std::string command(const Schedule& schedule, bool layered) const;
};

/// `first` is what a search with these options has found in so many schedules. Further searches may replace it. If
/// shrinking or confirming ends with an error, the result is `first` as it is, unconfirmed.
Finding best_finding(const ExplorationOptions& request, const InputRecord& inputs, const SearchContext& context,
                     SearchOptions options, const Counterexample& first, std::uint64_t schedules);

}  // namespace conclave
