// The few figures that a regression test records beside the fingerprints, so that it can say what got worse.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace conclave {

/// Names and values: `KIND.completed`, `KIND.p50_ns` and `KIND.p99_ns` for each kind of work, and `messages_sent`.
using TestFigures = std::vector<std::pair<std::string, double>>;

/// Takes the object of `conclave run --json`. Work of which nothing has completed has no latencies.
TestFigures test_figures_of(const nlohmann::json& results);
/// A count is 0 in a run that lacks it. A latency is the mean over the runs that have it.
TestFigures mean_test_figures(const std::vector<TestFigures>& runs);

/// A JSON object in one line.
std::string stored_test_figures(const TestFigures& figures);
/// Nothing unless the text is a JSON object of figures, none of which is negative.
std::optional<TestFigures> parse_test_figures(std::string_view text);

struct FigureChange {
  std::string name;
  std::optional<double> before;  ///< only a latency can be absent
  std::optional<double> after;

  /// The change as a share of `before`: infinite if that is 0, and 0 if a value is absent.
  double relative() const;
  /// Less completed work is worse, and so is more of any other figure.
  bool is_worse_by_more_than(double share) const;

  /// Such as "median latency of requests".
  std::string label() const;
  /// `before` and `after` with their unit.
  std::pair<std::string, std::string> shown_values() const;
  /// Such as "+30%, worse".
  std::string shown_change() const;
  /// All three in one line.
  std::string text() const;
};

/// The figures that differ, the largest relative change first.
std::vector<FigureChange> changed_figures(const TestFigures& before, const TestFigures& after);

}  // namespace conclave
