// What a search knows between its steps: enough to go on with it later, in another process.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "explorer/execution/reached_tally.hpp"
#include "explorer/execution/schedule_runner.hpp"
#include "explorer/fault_kind.hpp"

namespace conclave {

struct SearchState {
  /// A schedule whose play was unlike all before.
  struct Entry {
    Schedule schedule;
    std::uint64_t kind = 0;     ///< of play
    std::uint32_t fitness = 0;  ///< of the execution
    std::uint64_t chosen = 0;   ///< times that something was added to it
    SearchWorkload workload = SearchWorkload::concurrent;
    std::uint32_t conflict = 0;            ///< see ReachedStates
    std::vector<StateFeature> features{};  ///< that it was the first to reach
    auto members() { return std::tie(schedule, kind, fitness, chosen, workload, conflict, features); }
  };

  std::uint64_t schedules = 0;    ///< that were played
  std::uint64_t single = 0;       ///< those of them with one deviation
  std::uint64_t next_single = 0;  ///< the position in the list of those
  bool all_single = false;
  std::uint64_t generation = 0;
  std::array<std::uint64_t, kSituations> situations{};  ///< plays that came to each
  std::vector<Entry> entries;                           ///< in the order in which they were found
  BySearchedFault<std::uint64_t> tried{};               ///< schedules with each kind of fault
  std::map<StateFeature, std::uint64_t> hits{};         ///< executions that reached each feature
  Duration longest_outage{};  ///< of the long outages whose executions were checked to their end
  ReachedTally reached{};
  std::uint64_t instances = 1;  ///< that are attacked; the list of single deviations depends on them
};

/// Identifies the search that a saved state belongs to.
struct SearchName {
  std::string version;  ///< of Conclave
  std::uint32_t byzantine = 0;
  std::uint64_t seed = 0;
  std::string hash;          ///< of the resolved scenario and the method; comparable only within one version
  std::string first_hash{};  ///< that of a search of the first instance alone, which this one can continue
};

struct SavedSearch {
  SearchState state;
  std::string version;    ///< that wrote it
  bool verified = false;  ///< it is known to belong to this scenario
};

std::string write_state(const SearchState& state, const SearchName& search);
/// Reads formats 1 to 4. Format 1 had another list of single deviations, so the search tries the present one from its
/// start. Throws std::runtime_error if the text is not a state, or belongs to another search. Each version resolves a
/// scenario with its own options, and derives its own fault model. So a state of another version is only checked
/// against the seed and the number of agents.
SavedSearch read_state(const std::string& text, const SearchName& search, std::uint32_t agents);

}  // namespace conclave
