// The schedules that a search has kept, and the choice of those to vary next.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <vector>

#include "core/random.hpp"
#include "explorer/search_state.hpp"

namespace conclave {

/// An index of the entries of a state, which it borrows and extends.
class Corpus {
 public:
  explicit Corpus(SearchState& state);

  /// Whether a kept execution of the concurrent workload had this coverage hash.
  bool knows(std::uint64_t kind) const { return kinds_.contains(kind); }
  /// Keeps the entry if one of its features is still new or, with `by_kind`, if its kind is.
  void offer(SearchState::Entry entry, bool by_kind);

  /// For variations by view: entries that were chosen least, more often those of a high fitness. Returns positions in
  /// the state.
  std::vector<std::size_t> choose_by_kind(std::size_t count, Random& random) const;
  /// For variations in time: entries with the rarest features, more often those with much conflict. Empty if the
  /// workload has no entry.
  std::vector<std::size_t> choose_by_feature(SearchWorkload workload, std::size_t count, Random& random) const;

 private:
  using Strata = std::array<std::vector<std::size_t>, kFitnessMax + 1>;

  void add_to_index(std::size_t position);
  template <class Cost>
  static std::vector<std::size_t> choose(const Strata& strata, std::size_t count, Random& random, Cost cost);

  SearchState& state_;
  std::set<std::uint64_t> kinds_;
  std::vector<bool> claimed_;  ///< by feature: an entry has it
  Strata by_fitness_;
  std::array<Strata, kSearchWorkloads> by_conflict_;
};

}  // namespace conclave
