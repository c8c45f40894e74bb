// How far the means of two sets of seeds can differ by chance.
//
// The bound is the smallest that a t-test gives: Welch's, and paired ones if both sets have the same seeds. All are
// valid if an edit changes every random draw. They are one-sided, because only a worsening fails. Bonferroni's
// correction shares each test's risk of 1% among a scenario's figures.
//
// A regression in a minority of the seeds widens the new spread as much as it moves the mean, and would be its own
// noise. But so does a rare event that the recorded seeds happened to miss. The new spread is therefore limited to the
// recorded one if chance cannot explain it: if most runs are unaffected, or if several lie beyond all recorded ones.
//
// The t-test assumes a normal distribution. A figure that the worst few events of a run decide often has several modes,
// such as one for each number of retries. A few seeds can all fall into one mode and so understate the spread. Such a
// figure therefore gets the upper 95% confidence limit of its deviation: 2.4 times as much with 5 seeds, 1.4 with 20.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace conclave {

class FigureNoise {
 public:
  static constexpr std::uint64_t kSeedsMax = 1000;

  struct Spread {
    double deviation = 0;
    std::uint64_t runs = 1;  ///< With one run, the spread of the other set stands in for this one.
  };

  /// The default has no noise, as with a single seed.
  FigureNoise() = default;
  /// `figures` is the number of figures that vary. Requires at least 1.
  FigureNoise(Spread before, Spread after, std::size_t figures, bool is_extreme);

  /// Takes by how much each new run is worse than the recorded mean.
  void count_outliers(std::span<const double> worsenings);
  /// Takes the values by seed. `is_mostly_unaffected` says that the edit has kept the random draws and most values. An
  /// equal pair then only shows that its run was not affected. Requires lists of one length, which is at least 2.
  void compare_pairs(std::span<const double> before, std::span<const double> after, bool is_mostly_unaffected);

  /// The largest difference of the means that chance explains.
  double bound() const;
  /// Whether so few pairs differ that the edit may only have moved a rare event to other seeds.
  bool rests_on_few_pairs() const { return rests_on_few_pairs_; }
  /// Returns the number of seeds in each set that lowers the bound to `wanted`, rounded up to two digits, or nothing if
  /// kSeedsMax are too few.
  std::optional<std::uint64_t> seeds_for(double wanted) const;

 private:
  double critical_value(double freedom) const;
  double widening(double runs) const;
  double welch_bound() const;
  double paired_bound(Spread differences) const;

  Spread before_{0, 1}, after_{0, 1};
  std::size_t figures_ = 1;
  bool is_extreme_ = false;
  bool rests_on_few_pairs_ = false;
  std::optional<Spread> differences_;     ///< The spread of the differences within the pairs, if there are pairs.
  std::optional<double> relative_bound_;  ///< The bound from the relative differences, if they are significant.
};

}  // namespace conclave
