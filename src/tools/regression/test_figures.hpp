// The main figures that a regression test records beside the fingerprints, so that it can say what got worse.
//
// With `--seeds`, a record has the mean, the standard deviation and the value of each seed. Without `--tolerance` or
// `--decisions`, each recorded figure must be equal. A mean fails if it is worse by more than both the tolerance and
// the noise, and the test warns if the noise could hide more than the tolerance. No tolerance accepts the loss of a
// figure that each recorded seed had.
//
// Without figures for that number of seeds, `--tolerance` warns, and requires the recorded results. With `--decisions`
// it also requires the same decisions, and with `--update` it keeps the record of a scenario that got too much worse,
// or whose change it cannot judge.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/run/results/figure_values.hpp"
#include "tools/regression/figure_noise.hpp"

namespace conclave {

/// One figure over the seeds of a test.
struct FigureSample {
  MainFigure figure;
  double mean = 0;
  double deviation = 0;          ///< the standard deviation of the runs
  std::uint64_t runs = 1;        ///< It is 1 if the deviation is not known.
  std::vector<double> values{};  ///< the value of each seed, in order; empty if they are all equal, or not known
  bool operator==(const FigureSample&) const = default;
};

struct TestFigures {
  /// The key of a sample is the name of its figure, or its path if it is an outcome's.
  std::map<std::string, FigureSample> samples{};
  /// Release 0.7 recorded only the completed work, two latencies and the messages. Only those can be compared then.
  bool partial = false;
  /// The seeds whose values the samples have; 0 for a single run, and in records before release 0.9.
  std::uint64_t seeds = 0;
  std::uint64_t first_seed = 0;
  bool operator==(const TestFigures&) const = default;
};

/// A count is 0 in a run that lacks it. Any other figure is summarised over the runs that have it.
TestFigures summarise_test_figures(const std::vector<std::vector<FigureValue>>& runs, std::uint64_t first_seed = 0);

/// Returns a JSON object in one line. Each member is a number, or a list of the mean, the deviation and the number of
/// runs.
std::string stored_test_figures(const TestFigures& figures);
/// Parses such an object, and returns nothing for any other text. Only an outcome's figure can be negative.
std::optional<TestFigures> parse_test_figures(std::string_view text, bool partial);
/// A JSON object in one line, with `first_seed` and the list of values of each figure that varies.
std::string stored_seed_values(const TestFigures& figures);
/// Adds such an object to the figures of that many seeds. False if it is damaged, repeated, or does not fit them.
bool parse_seed_values(std::string_view text, std::uint64_t seeds, TestFigures& figures);

struct FigureChange {
  std::string name;
  MainFigure figure;
  std::optional<double> before{};  ///< A count is never absent.
  std::optional<double> after{};
  FigureNoise noise{};

  /// The change as a share of the size of `before`: infinite if that is 0, and 0 if a value is absent.
  double relative() const;
  bool is_worse_by_more_than(double share) const;
  bool is_within_noise() const;
  /// Whether it got worse by more than both the tolerance and the noise.
  bool exceeds(double tolerance) const { return is_worse_by_more_than(tolerance) && !is_within_noise(); }
  /// Whether the noise could hide a worsening beyond the tolerance.
  bool is_too_noisy(double tolerance) const;

  /// Returns a text such as "median latency of requests".
  const std::string& label() const { return figure.label; }
  /// `before` and `after` with their unit.
  std::pair<std::string, std::string> shown_values() const;
  /// Returns a text such as "+30%, worse".
  std::string shown_change() const;
  /// Returns the label, the values and the change in one line.
  std::string text() const;
};

/// The figures that differ, the largest relative change first.
std::vector<FigureChange> changed_figures(const TestFigures& before, const TestFigures& after);

/// Describes the first value of these runs, which begin at `first_seed`, that differs from the one recorded for its
/// seed. The text is empty if there is none.
std::string changed_seed_value(const TestFigures& recorded, const std::vector<std::vector<FigureValue>>& runs,
                               std::uint64_t first_seed);

/// Describes the means that are beyond the tolerance although the seeds are too few to judge them, and says how many
/// would do. Unless `strict`, only those count that are at least twice as bad. The text is empty if there are none.
std::string possible_regressions(const std::vector<FigureChange>& changes, double tolerance, std::uint64_t seeds,
                                 bool strict);

/// Names the changes that are too noisy to judge. The text is empty if there are none.
std::string noise_warning(const std::vector<FigureChange>& changes, double tolerance, std::uint64_t seeds);

}  // namespace conclave
