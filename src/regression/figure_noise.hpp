// How far the means of two sets of seeds can differ by chance.
//
// An edit can change every random draw, so runs with the same seed are not paired, and the bound is that of Welch's
// t-test. It is one-sided, because only a worsening fails. Bonferroni's correction shares a risk of 1% among a
// scenario's figures.
#pragma once

#include <cstddef>
#include <cstdint>

namespace conclave {

class FigureNoise {
 public:
  struct Spread {
    double deviation = 0;
    std::uint64_t runs = 1;  ///< With one run, the spread of the other set stands in for this one.
  };

  /// No noise, as with a single seed.
  FigureNoise() = default;
  /// `figures` is the number of figures that vary. Requires at least 1.
  FigureNoise(Spread before, Spread after, std::size_t figures);

  /// The largest difference of the means that chance explains.
  double bound() const;
  /// The seeds in each set that lower the bound to `wanted`, rounded up to two digits. Requires a positive `wanted`.
  std::uint64_t seeds_for(double wanted) const;

 private:
  Spread before_{0, 1}, after_{0, 1};
  std::size_t figures_ = 1;
};

}  // namespace conclave
