// Innovation: how far a bid is from past work (novelty as in Lehman and Stanley, "Abandoning Objectives", Evolutionary
// Computation 19, 2011). The mean distance to the k nearest completed contracts, in units of the archive's own median
// of that, and cut to [0, 1]. The archive holds the promises of contracts that were fulfilled, so like is compared with
// like, and bids that came to nothing move nothing there. Without enough past work nothing is called new.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "words/auction/terms.hpp"

namespace conclave {

/// Past contracts at most: the oldest make room.
inline constexpr std::size_t kArchiveMax = 256;

/// The default upper bound of the criterion `performance`, in Mf.
inline constexpr Millionths kDefaultPerformanceMost = 2000;

class InnovationArchive {
 public:
  static constexpr std::size_t kNearest = 3;
  /// Quality and performance as promised, each a share of its range. A price is nothing that is done.
  using Features = std::array<Millionths, 2>;

  void add(const Features& completed);
  Millionths novelty(const Features& offered) const;
  std::size_t size() const { return past_.size(); }

 private:
  /// Mean distance to the kNearest of the archive, leaving out one copy of `distinct_[except]`. Requires as many.
  Millionths sparseness(const Features& at, std::size_t except) const;
  Millionths median() const;

  std::vector<Features> past_;  ///< a ring once it is full
  std::size_t oldest_ = 0;
  /// The entries of `past_` with their counts, ascending. Most bidders always promise the same, so there are few.
  std::vector<std::pair<Features, std::size_t>> distinct_;
  mutable std::optional<Millionths> median_;  ///< of the sparseness of its own entries; computed on demand
};

}  // namespace conclave
