// The corpus holds the schedules that reached new coverage, and selects the parents of further variations.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <vector>

#include "core/random.hpp"
#include "tools/explorer/search_state.hpp"

namespace conclave {

/// An index of SearchState::entries. It borrows the state, and appends entries to it.
class Corpus {
 public:
  explicit Corpus(SearchState& state);

  /// Whether a kept execution of the concurrent workload had this coverage hash.
  bool knows(std::uint64_t kind) const { return kinds_.contains(kind); }
  /// Keeps the entry if it has a feature that no other entry has or, with `by_kind`, a new coverage hash.
  void offer(SearchState::Entry entry, bool by_kind);

  /// Selects parents for variations by view, preferring entries with high fitness that were seldom chosen. Returns
  /// indices into SearchState::entries.
  std::vector<std::size_t> choose_by_kind(std::size_t count, Random& random) const;
  /// Selects parents for variations in time, preferring entries with rare features and a high degree of conflict.
  /// Returns none if the workload has no entry.
  std::vector<std::size_t> choose_by_feature(SearchWorkload workload, std::size_t count, Random& random) const;

 private:
  using Strata = std::array<std::vector<std::size_t>, kFitnessMax + 1>;

  void add_to_index(std::size_t position);
  template <class Cost>
  static std::vector<std::size_t> choose(const Strata& strata, std::size_t count, Random& random, Cost cost);

  SearchState& state_;
  std::set<std::uint64_t> kinds_;
  std::vector<bool> claimed_;  ///< by feature: true if some entry has it
  Strata by_fitness_;
  std::array<Strata, kSearchWorkloads> by_conflict_;
};

}  // namespace conclave
