// The state of a search between two generations. It can be saved, and resumed in another process.
//
// Each call adds up to `--schedules` new schedules, and prints the total. So that several calls find what one would, a
// call first repeats the part of a generation that the last limit cut off, at most several thousand schedules.
//
// Another release may have searched with other checks and defaults, so the search begins at zero, and runs the old
// corpus within today's fault model. Such a state may come from other protocols or another number of agents. It is an
// error only if it has another seed, or if its corpus names an agent beyond the scenario's last or a kind of message
// that this release does not know. Every later call prints a line such as `516 earlier schedules of 0.14.0 are not
// counted`.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "tools/explorer/execution/reached_tally.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"
#include "tools/explorer/fault_kind.hpp"

namespace conclave {

struct SearchState {
  /// A schedule of the corpus. Its execution reached a new feature or had a new coverage hash.
  struct Entry {
    Schedule schedule;
    std::uint64_t kind = 0;     ///< Execution::coverage_hash
    std::uint32_t fitness = 0;  ///< Execution::fitness()
    std::uint64_t chosen = 0;   ///< how often it was chosen as a parent
    SearchWorkload workload = SearchWorkload::concurrent;
    std::uint32_t conflict = 0;            ///< see ReachedStates
    std::vector<StateFeature> features{};  ///< the features that it was the first to reach
    auto members() { return std::tie(schedule, kind, fitness, chosen, workload, conflict, features); }
  };

  /// A schedule from the corpus of another version. Its coverage is unknown until this version has executed it.
  struct Inherited {
    Schedule schedule;
    SearchWorkload workload = SearchWorkload::concurrent;
  };

  std::uint64_t schedules = 0;    ///< the number of executed schedules
  std::uint64_t single = 0;       ///< how many of them came from the list of single deviations
  std::uint64_t next_single = 0;  ///< the next position in that list
  bool all_single = false;        ///< that position is the end of the list
  std::uint64_t generation = 0;
  std::array<std::uint64_t, kSituations> situations{};  ///< executions that reached each CoverageGoal
  std::vector<Entry> entries;                           ///< the corpus, in order of discovery
  BySearchedFault<std::uint64_t> tried{};               ///< schedules with each kind of fault
  std::map<StateFeature, std::uint64_t> hits{};         ///< executions that reached each feature
  Duration longest_outage{};                            ///< the longest outage whose execution was checked to its end
  ReachedTally reached{};
  std::uint64_t instances = 1;    ///< the number of attacked instances, on which the list of single deviations depends
  std::uint64_t directed = 0;     ///< schedules of the directed methods, which `situations` and `hits` leave out
  std::uint64_t attacks = 0;      ///< the length of the list of simple attacks; each call counts it again
  std::uint64_t next_attack = 0;  ///< the next position in that list
  /// The workload with the most requests among those that have run: `concurrent`, `paced` or `sustained`.
  SearchWorkload largest_workload = SearchWorkload::concurrent;

  /// The schedules that other versions have executed, by version. They may have had other checks and defaults, so no
  /// member above counts them.
  std::map<std::string, std::uint64_t> earlier_schedules{};
  std::vector<Inherited> inherited{};  ///< the schedules that the search has yet to execute again

  /// The position within the next generation: the schedules that calls have executed beyond `schedules`, before their
  /// limit ended them. No other member counts them, because their results are merged when the generation is complete.
  std::uint64_t ahead = 0;

  void note_workload(SearchWorkload workload);
};

/// Identifies the search that a saved state belongs to.
struct SearchName {
  std::string version;  ///< the version of Conclave
  std::uint32_t byzantine = 0;
  std::uint64_t seed = 0;
  std::string hash;          ///< hashes the resolved scenario and the method; comparable only within one version
  std::string first_hash{};  ///< the hash of a search of only the first instance, which this search can resume
};

struct SavedSearch {
  SearchState state;
  std::string version;    ///< the version of Conclave that saved the state
  bool verified = false;  ///< the state is known to belong to this scenario
};

std::string write_state(const SearchState& state, const SearchName& search);
/// Reads formats 1 to 8. Throws std::runtime_error if the text is not a state, or belongs to another search.
///
/// Each version resolves a scenario with its own defaults, and derives its own fault model. So a state of another
/// version can only be checked against the seed, the number of agents and the kinds of messages. It gives a new search
/// with only `earlier_schedules` and `inherited`.
SavedSearch read_state(const std::string& text, const SearchName& search, std::uint32_t agents);

}  // namespace conclave
