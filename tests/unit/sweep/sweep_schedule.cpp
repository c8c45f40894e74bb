// Which runs a sweep makes: in which order, until when, and the same ones however they end.

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>

#include "core/random.hpp"
#include "tools/sweep/running/progress_tally.hpp"
#include "tools/sweep/running/schedule.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {
namespace {

Sweep sweep_of(std::size_t points, std::uint32_t repetitions) {
  Sweep sweep;
  sweep.points.resize(points);
  sweep.repetitions = repetitions;
  return sweep;
}

std::vector<std::size_t> all_of(const Sweep& sweep) {
  std::vector<std::size_t> numbers(sweep.points.size());
  for (std::size_t i = 0; i < numbers.size(); i++) numbers[i] = i;
  return numbers;
}

using Tasks = std::vector<std::pair<std::size_t, std::uint32_t>>;

/// The value of a run: another for each, the same each time.
RunValue value_of(SweepTask task, std::uint64_t spread) {
  return {100 + static_cast<double>(Stream(1, "test").child(task.point).at(task.repetition) % (spread + 1))};
}

/// Does all runs with as many at a time as `jobs`, which end in an order that `shuffle` draws. Sorted.
Tasks play(const Sweep& sweep, std::size_t jobs, std::uint64_t shuffle, std::uint64_t spread,
           const Tasks& before = {}) {
  Schedule schedule(sweep, all_of(sweep));
  Random random{Stream(shuffle, "order")};
  Tasks done = before;
  for (const auto& [point, repetition] : before)
    schedule.done({point, repetition}, value_of({point, repetition}, spread));
  std::vector<SweepTask> under_way;
  while (true) {
    while (under_way.size() < jobs) {
      const auto task = schedule.next();
      if (!task) break;
      under_way.push_back(*task);
    }
    if (under_way.empty()) break;
    const auto which = under_way.begin() + static_cast<std::ptrdiff_t>(random.below(under_way.size()));
    const SweepTask task = *which;
    under_way.erase(which);
    done.emplace_back(task.point, task.repetition);
    schedule.done(task, value_of(task, spread));
  }
  CHECK(schedule.left() == 0);
  std::sort(done.begin(), done.end());
  return done;
}

}  // namespace

TEST_CASE("a sweep goes through all points before it repeats one") {
  const Sweep sweep = sweep_of(3, 2);
  Schedule schedule(sweep, {0, 2});
  CHECK(schedule.left() == 4);
  Tasks order;
  while (const auto task = schedule.next()) order.emplace_back(task->point, task->repetition);
  CHECK(order == Tasks{{0, 0}, {2, 0}, {0, 1}, {2, 1}});
}

TEST_CASE("what is done is not done again") {
  const Sweep sweep = sweep_of(2, 2);
  Schedule schedule(sweep, {0, 1});
  schedule.done({1, 0}, RunValue{1});
  schedule.done({0, 1}, RunValue{1});
  CHECK(schedule.left() == 2);
  CHECK(schedule.next() == SweepTask{0, 0});
  CHECK(schedule.next() == SweepTask{1, 1});
  CHECK_FALSE(schedule.next().has_value());
}

TEST_CASE("with a stop rule the runs are the same for any number of workers, whatever was there before") {
  Sweep sweep = sweep_of(4, 3);
  sweep.until = StopRule{.metric = "x", .rel_ci = Factor::of(0.02), .max = 60, .every = 2};
  const Tasks one = play(sweep, 1, 1, 20);
  CHECK(one.size() > 4 * 3);
  CHECK(one.size() < 4 * 60);
  for (const std::size_t jobs : {2u, 7u, 100u})
    for (const std::uint64_t shuffle : {1u, 2u, 3u}) CHECK(play(sweep, jobs, shuffle, 20) == one);
  for (std::size_t kept = 1; kept < one.size(); kept += 5)
    CHECK(play(sweep, 3, kept, 20, Tasks(one.begin(), one.begin() + static_cast<std::ptrdiff_t>(kept))) == one);
}

TEST_CASE("what a stop rule would have asked for is told from results that are there") {
  Sweep sweep = sweep_of(1, 3);
  for (const std::uint64_t spread : {0u, 5u, 20u, 1000u}) {
    for (const std::uint32_t every : {1u, 2u, 7u}) {
      sweep.until = StopRule{.metric = "x", .rel_ci = Factor::of(0.02), .max = 60, .every = every};
      const std::size_t asked = play(sweep, 1, 1, spread).size();
      std::vector<std::optional<RunValue>> results;
      for (std::uint32_t i = 0; i < 60; i++) results.push_back(value_of({0, i}, spread));
      CHECK(repetitions_needed(*sweep.until, 3, results) == asked);
      results.resize(asked - 1);
      CHECK_FALSE(repetitions_needed(*sweep.until, 3, results));
      CHECK(text_of(stop_rule_of(text_of(sweep.until))) == text_of(sweep.until));
    }
  }
}

TEST_CASE("a mean that never settles is given up at the most repetitions") {
  Sweep sweep = sweep_of(1, 2);
  sweep.until = StopRule{.metric = "x", .rel_ci = Factor{1}, .max = 17};
  CHECK(play(sweep, 4, 1, 1000).size() == 17);
}

TEST_CASE("equal values settle only when they rule out a rare event") {
  Sweep sweep = sweep_of(1, 2);
  sweep.until = StopRule{.metric = "x", .rel_ci = Factor::of(0.05), .max = 100, .every = 1};
  CHECK(play(sweep, 4, 1, 0).size() == 59);  // the first n with 0.95^n <= 0.05
}

TEST_CASE("the intervals at which a stop rule ends hold the true mean at their level") {
  const StopRule rule{.metric = "x", .rel_ci = Factor::of(0.15), .max = 200};
  constexpr int kPoints = 1500, kTerms = 12;
  Random random{Stream(1, "coverage")};
  int held = 0;
  for (int point = 0; point < kPoints; point++) {
    std::vector<double> values;
    std::vector<std::optional<RunValue>> runs;
    while (values.size() < 3 || !is_settled(rule, runs)) {
      double sum = 0;  // nearly normal, with the mean 6 and the variance 1
      for (int i = 0; i < kTerms; i++) sum += (static_cast<double>(random.below(1000)) + 0.5) / 1000;
      values.push_back(sum - 2);
      runs.emplace_back(RunValue{sum - 2});
    }
    const MeanEstimate estimate = estimate_mean(values, 0.95);
    held += std::abs(estimate.mean - 4) <= estimate.half_width;
  }
  // 1,425 are expected, with a standard deviation of 8.4. Stopping at the first narrow interval gives about 90%.
  CHECK(held >= 1400);
  CHECK(held <= 1450);
}

TEST_CASE("a stop rule's progress is an upper bound until every point has settled") {
  SweepPlan plan{.points = std::vector<Point>(2), .repetitions = 50, .repetitions_least = 3};
  plan.until = StopRule{.metric = "x", .rel_ci = Factor::of(0.25), .max = 50};
  ProgressTally tally;
  const auto add = [&](std::size_t point, std::uint64_t from, std::uint64_t until) {
    for (std::uint64_t seed = from; seed < until; seed++)
      tally.add(plan, {.point = point, .seed = seed, .metrics = {{"x", "", 1}}});
  };
  add(0, 0, 11);  // 11 equal values settle
  add(1, 0, 4);
  CHECK(tally.total(plan).text() == "15 of at most 61 runs are done");
  CHECK_FALSE(tally.total(plan).complete());
  add(1, 4, 11);
  CHECK(tally.total(plan).text() == "22 of 22 runs are done");
}

TEST_CASE("the confidence interval is Student's") {
  // R: t.test(c(9, 10, 11, 12, 13), conf.level = 0.95) gives [9.036757, 12.963243].
  const MeanEstimate estimate = estimate_mean({9, 10, 11, 12, 13}, 0.95);
  CHECK(estimate.mean == 11);
  CHECK(estimate.half_width == doctest::Approx(1.963243).epsilon(1e-6).scale(0));
  CHECK(estimate_mean({9, 10, 11, 12, 13}, 0.99).half_width > estimate.half_width);
}

TEST_CASE("a point none of whose runs has results is not repeated for ever") {
  const StopRule rule{.metric = "x", .rel_ci = Factor::of(0.05), .max = 200};
  CHECK(is_settled(rule, {std::nullopt, std::nullopt}));
  CHECK_FALSE(is_settled(rule, {std::nullopt, RunValue{1}}));
}

}  // namespace conclave
