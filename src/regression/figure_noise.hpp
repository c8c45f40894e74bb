// How far the means of two sets of seeds can differ by chance.
//
// An edit can change every random draw, so runs with the same seed are not paired, and the bound is that of Welch's
// t-test. It is one-sided, because only a worsening fails. Bonferroni's correction shares a risk of 1% among a
// scenario's figures.
//
// That test assumes a normal distribution. A figure that the worst few events of a run decide often has several modes,
// such as one for each number of retries. A few seeds can all fall into one mode and so understate the spread. Such a
// figure therefore gets the upper 95% confidence limit of its deviation: 2.4 times as much with 5 seeds, 1.4 with 20.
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
  FigureNoise(Spread before, Spread after, std::size_t figures, bool is_extreme);

  /// The largest difference of the means that chance explains.
  double bound() const;
  /// The seeds in each set that lower the bound to `wanted`, rounded up to two digits. Requires a positive `wanted`.
  std::uint64_t seeds_for(double wanted) const;

 private:
  Spread before_{0, 1}, after_{0, 1};
  std::size_t figures_ = 1;
  bool is_extreme_ = false;
};

}  // namespace conclave
