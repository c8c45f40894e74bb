// The fit of recorded durations, random numbers of turns, and the flat table of model calls.

#include <doctest/doctest.h>

#include <cmath>
#include <functional>
#include <map>
#include <vector>

#include "core/containers/flat_map.hpp"
#include "core/distribution.hpp"
#include "core/estimates/duration_fit.hpp"
#include "core/statistics/percentile.hpp"
#include "words/models/conversation.hpp"

namespace conclave {
namespace {

/// The seconds of a call with this many output tokens.
using DurationLawOfTest = std::function<double(double tokens, const Stream& draws)>;

Duration from_seconds_of_law(double amount) {
  return Duration(static_cast<std::int64_t>(amount * 1e9));
}

/// Lengths from 5 to 400 tokens, of which half are below 45.
std::vector<DurationFit::Point> log_of_law(const DurationLawOfTest& law, std::uint64_t rows) {
  std::vector<DurationFit::Point> points;
  for (std::uint64_t row = 0; row < rows; row++) {
    const Stream draws = Stream(1, "log").child(row);
    const auto tokens = static_cast<std::uint32_t>(5 * exponential_of(natural_log(80) * unit_interval(draws.at(0))));
    points.push_back({tokens, {}, from_seconds_of_law(law(tokens, draws.child(0)))});
  }
  return points;
}

/// The largest relative error of the fit's 1st, 50th, 90th and 99th percentile.
double worst_error_of_fit(const DurationLawOfTest& law, std::uint64_t tokens) {
  const std::vector<DurationFit::Point> points = log_of_law(law, 20'000);
  const std::optional<DurationFit> fit = DurationFit::of(points);
  REQUIRE(fit);
  std::vector<Duration> fitted, exact;
  for (std::size_t i = 0; i < points.size(); i++) {
    const Stream draws = Stream(2, "calls").child(i);
    fitted.push_back(fit->duration(points[i], tokens, draws.at(0)));
    exact.push_back(from_seconds_of_law(law(static_cast<double>(tokens), draws.child(0))));
  }
  double worst = 0;
  for (const std::uint64_t percent : {1, 50, 90, 99})
    worst = std::max(worst, std::abs(seconds(percentile(fitted, percent)) / seconds(percentile(exact, percent)) - 1));
  return worst;
}

double lognormal_of_law(double median, double shape, const Stream& draws) {
  return median * exponential_of(shape * draw_normal(draws));
}

TEST_CASE("models: a log with a known law gives that law back, also beyond its longest call") {
  const std::map<std::string, DurationLawOfTest> laws{
      {"a slow start with a long tail",
       [](double n, const Stream& draws) { return lognormal_of_law(0.5, 1, draws) + n / 50; }},
      {"a random speed", [](double n, const Stream& draws) { return 0.6 + n * lognormal_of_law(0.02, 0.4, draws); }},
      {"both", [](double n, const Stream& draws) {
         return lognormal_of_law(0.5, 0.8, draws.child(0)) + n * lognormal_of_law(0.02, 0.3, draws.child(1));
       }}};
  for (const auto& named : laws)
    for (const std::uint64_t tokens : {20, 200, 1000}) {
      CAPTURE(named.first);
      CAPTURE(tokens);
      CHECK(worst_error_of_fit(named.second, tokens) < 0.1);
    }
}

TEST_CASE("models: there is no fit if the lengths are too similar, or if the times per token fit as well") {
  const auto proportional = [](double n, const Stream& draws) { return n * lognormal_of_law(0.02, 0.4, draws); };
  CHECK_FALSE(DurationFit::of(log_of_law(proportional, 2000)));
  std::vector<DurationFit::Point> similar =
      log_of_law([](double, const Stream& draws) { return lognormal_of_law(4, 0.3, draws); }, 100);
  for (DurationFit::Point& point : similar) point.output_tokens = 200 + point.output_tokens % 3;
  CHECK_FALSE(DurationFit::of(similar));
}

TEST_CASE("models: a random number of turns has its mean, and is at least 1") {
  for (const DurationLaw law : {DurationLaw::exponential, DurationLaw::uniform, DurationLaw::fixed}) {
    TurnCount turns;
    turns.mean = Factor::of(1.5);
    turns.distribution = law;
    constexpr std::uint64_t kTasks = 40'000;
    std::uint64_t sum = 0;
    std::uint32_t least = kTurnsMax;
    for (std::uint64_t task = 0; task < kTasks; task++) {
      const std::uint32_t count = turns.sample(Stream(1, "turns").child(task));
      sum += count;
      least = std::min(least, count);
    }
    CHECK(least == 1);
    CHECK(std::abs(static_cast<double>(sum) / kTasks - 1.5) < 4 * 0.65 / 200);  // four standard errors
  }
}

TEST_CASE("models: a flat map has the entries of a std::map after any insertions and removals") {
  FlatMap<2, std::uint64_t> flat;
  std::map<std::array<std::uint64_t, 2>, std::uint64_t> tree;
  Random random(Stream(1, "flat map"));
  std::uint64_t differences = 0;
  for (std::uint64_t step = 0; step < 20'000; step++) {
    const std::array<std::uint64_t, 2> key{random.below(3), random.below(1 + step / 100)};
    if (random.below(3) == 0) {
      differences += flat.erase(key) != (tree.erase(key) == 1);
    } else {
      const auto [value, fresh] = flat.insert(key, step);
      differences += fresh != tree.emplace(key, step).second || *value != tree[key];
    }
  }
  CHECK(differences == 0);
  std::vector<std::array<std::uint64_t, 2>> keys;
  keys.reserve(tree.size());
  for (const auto& entry : tree) keys.push_back(entry.first);
  CHECK((flat.keys() == keys));
}

}  // namespace
}  // namespace conclave
