// Derived parameters, the order of overlapping settings, and the division of runs among shards.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "tools/sweep/design/design.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/running/schedule.hpp"

namespace conclave {
namespace {

/// The value of an expression at one point, or the errors.
std::string derived_value(const std::string& expression) {
  const LoadedSweep loaded = load_sweep_text(
      fmt::format("scenario: s.yaml\nset: {{ stop_at: 10s }}\n"
                  "parameters: [grid: {{ agents.east-1.count: 10, star.latency: 1ms, loss: 5%, stack: pbft }}]\n"
                  "derive: {{ twice: 2 * count, x: '{}' }}\n",
                  expression),
      "x.yaml");
  return loaded.sweep ? *loaded.sweep->points.front().find("x") : loaded.errors;
}

}  // namespace

TEST_CASE("derived parameters follow the rules of arithmetic and keep their units") {
  const std::map<std::string, std::string> expected{{"count + 2 * 3", "16"},
                                                    {"(count-1) // 4", "2"},
                                                    {"count - 3 - 2", "5"},
                                                    {"count / 4", "2.5"},
                                                    {"agents.east-1.count-1", "9"},
                                                    {"twice + 1", "21"},
                                                    {"max(4 * latency, 3ms)", "4ms"},
                                                    {"min(count, 3)", "3"},
                                                    {"stop_at / latency", "10000"},
                                                    {"stop_at / count", "1s"},
                                                    {"2 * loss", "10%"},
                                                    {"ceil(count * 30%)", "3"},
                                                    {"ceil(log2(count))", "4"},
                                                    {"floor(sqrt(count))", "3"},
                                                    {"round(count / 4)", "3"},
                                                    {"2 * count^2", "200"},
                                                    {"2^3^2", "512"},
                                                    {"2 ** count", "1024"},
                                                    {"-2^2 + count", "6"},
                                                    {"count^-1", "0.1"},
                                                    {"count - -1", "11"},
                                                    {"loss^2", "0.25%"},
                                                    {"2^count * latency", "1024ms"},
                                                    {"-latency + 3ms", "2ms"},
                                                    {"round(ln(exp(count)))", "10"},
                                                    {"log10(count)", "1"}};
  for (const auto& [expression, value] : expected) CHECK(derived_value(expression) == value);
}

TEST_CASE("a derived parameter that has no value is an error with a position") {
  const std::map<std::string, std::string> expected{{"cont + 1", "`cont` names no parameter"},
                                                    {"count +", "at the end"},
                                                    {"count 1", "expected an operator, found `1`"},
                                                    {"count + latency", "units of `+`"},
                                                    {"latency * latency", "without a unit"},
                                                    {"count / 0", "division by zero at the point"},
                                                    {"1 - count", "negative"},
                                                    {"30 * loss", "more than 100%"},
                                                    {"stack + 1", "`pbft` is neither"},
                                                    {"cbrt(count)", "unknown function"},
                                                    {"log2(0)", "undefined"},
                                                    {"ln(0)", "undefined"},
                                                    {"(-1)^0.5", "undefined"},
                                                    {"0^-1", "undefined"},
                                                    {"count^", "at the end"},
                                                    {"-count", "negative"},
                                                    {"latency^2", "without a unit"},
                                                    {"2^latency", "without a unit"},
                                                    {"999999999 * 999999999", "too large"},
                                                    {std::string(100, '(') + "1", "nested"}};
  for (const auto& entry : expected) {
    const std::string errors = derived_value(entry.first);
    CHECK_MESSAGE(errors.starts_with("x.yaml:4:"), errors);
    CHECK_MESSAGE(errors.find(entry.second) != std::string::npos, errors);
  }
}

TEST_CASE("a point keeps its own value of a derived parameter, and gets none without the operand") {
  const LoadedSweep loaded = load_sweep_text(
      "scenario: s.yaml\nparameters: [list: [{ n: 4 }, { n: 7, f: 1 }, { m: 1 }]]\nderive: { f: (n - 1) // 3 }\n",
      "x.yaml");
  std::vector<std::string> points;
  if (loaded.sweep)
    for (const Point& point : loaded.sweep->points) points.push_back(point.text());
  CHECK(points == std::vector<std::string>{"n=4 f=1", "n=7 f=1", "m=1"});
}

TEST_CASE("settings apply from general to specific, and otherwise in their order") {
  using Settings = std::vector<std::string>;
  CHECK(general_to_specific({"a.b.c=1", "z=2", "a.b=3", "a=4"}) == Settings{"a=4", "a.b=3", "a.b.c=1", "z=2"});
  CHECK(general_to_specific({"ab.c=1", "a=x.y", "a=2"}) == Settings{"ab.c=1", "a=x.y", "a=2"});
  CHECK(general_to_specific({"agents.n.count=1", "agents[0]={}"}) == Settings{"agents[0]={}", "agents.n.count=1"});
  CHECK(general_to_specific({"faults[1].p=1", "faults[0]={}"}) == Settings{"faults[1].p=1", "faults[0]={}"});
}

TEST_CASE("shards share all runs, each once, and differ by one run at most") {
  for (const std::size_t points : {1u, 2u, 4u, 7u}) {
    for (const std::uint32_t repetitions : {1u, 3u, 8u}) {
      for (const std::uint32_t shards : {1u, 2u, 4u, 16u}) {
        const Sweep sweep{.points = std::vector<Point>(points), .repetitions = repetitions};
        std::vector<std::size_t> all(points);
        std::iota(all.begin(), all.end(), std::size_t{0});
        std::set<std::pair<std::size_t, std::uint32_t>> seen;
        for (std::uint32_t index = 1; index <= shards; index++) {
          Schedule schedule(sweep, all, {index, shards});
          CHECK(schedule.left() - points * repetitions / shards <= 1);
          while (const auto task = schedule.next()) {
            CHECK(task->repetition < repetitions);
            CHECK(shard_of(sweep, shards, task->point, task->repetition) == index);
            CHECK(seen.emplace(task->point, task->repetition).second);
            schedule.done(*task, std::nullopt);
          }
          CHECK(schedule.left() == 0);
        }
        CHECK(seen.size() == points * repetitions);
      }
    }
  }
}

TEST_CASE("shards that divide the runs evenly also share the points with the last value of the fastest parameter") {
  for (const std::uint32_t repetitions : {1u, 6u}) {
    const LoadedSweep loaded = load_sweep_text(
        fmt::format("scenario: s.yaml\nparameters: [grid: {{ a: 1..4, n: [4, 7, 16, 31] }}]\nrepetitions: {}\n",
                    repetitions),
        "x.yaml");
    const Sweep sweep = loaded.sweep.value_or(Sweep());
    REQUIRE(sweep.points.size() == 16);

    for (std::uint32_t shards = 1; shards <= 48; shards++) {
      std::vector<std::uint32_t> all(shards), expensive(shards);
      for (std::size_t point = 0; point < sweep.points.size(); point++)
        for (std::uint32_t repetition = 0; repetition < repetitions; repetition++) {
          const std::uint32_t shard = shard_of(sweep, shards, point, repetition);
          CHECK(Shard{shard, shards}.share(sweep, point).has(repetition));
          all[shard - 1]++;
          expensive[shard - 1] += point % 4 == 3 ? 1 : 0;
        }

      CAPTURE(shards);
      CHECK(std::ranges::max(all) - std::ranges::min(all) <= 1);
      if (16 * repetitions % shards != 0) continue;
      CHECK(std::ranges::max(expensive) <= (4 * repetitions + shards - 1) / shards + 1);
    }
  }
}

}  // namespace conclave
