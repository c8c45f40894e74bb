// What bundles are worth when tasks have to be reached, and what CBBA makes of it.

#include <doctest/doctest.h>

#include "core/distribution.hpp"
#include "unit/lab/rehearsal.hpp"
#include "words/auction/best_bundles.hpp"

namespace conclave {
namespace {

/// Each worth is rounded down to a millionth, so a difference of two sums of up to four may be off by four.
constexpr Millionths kRounding = 4;

BundleWorth drawn_worth(std::uint64_t seed, std::size_t tasks, bool shuttle, Duration crossing) {
  const Stream draws(seed, "bundles");
  const auto draw = [&](std::uint64_t at) { return static_cast<Millionths>(draw_below(draws.at(at), kOne)); };
  BundleWorth worth;
  worth.journey = Journey{.home = {draw(0), draw(1)},
                          .places = {},
                          .crossing = crossing,
                          .half_life = std::chrono::seconds(1),
                          .shuttle = shuttle};
  for (std::uint64_t i = 0; i < tasks; i++) {
    worth.scores.push_back(100 * draw(10 + i));
    worth.journey->places.push_back({draw(100 + i), draw(200 + i)});
  }
  return worth;
}

/// How often a task adds more to a bundle once another task is in it, over all bundles of up to two.
std::size_t growing_gains(const BundleWorth& worth) {
  std::size_t found = 0;
  const auto grows = [&](const TaskRoute& route, std::size_t further, std::size_t task) {
    TaskRoute longer = route;
    const BundleWorth::Insertion way = worth.best_insertion(route, further);
    longer.insert(longer.begin() + static_cast<std::ptrdiff_t>(way.at), further);
    return worth.best_insertion(longer, task).gain > worth.best_insertion(route, task).gain + kRounding;
  };
  for (std::size_t task = 0; task < worth.scores.size(); task++)
    for (std::size_t a = 0; a < worth.scores.size(); a++)
      for (std::size_t b = 0; b < worth.scores.size(); b++)
        if (task != a && task != b && a != b) found += grows({}, a, task) + grows({a}, b, task);
  return found;
}

}  // namespace

TEST_CASE("bundles: what is reached a half-life later is worth half, and a shuttle comes home in between") {
  BundleWorth worth;
  worth.scores = {8 * kOne, 8 * kOne};
  worth.journey = Journey{.home = {0, 0},
                          .places = {{kOne, 0}, {kOne, kOne}},
                          .crossing = std::chrono::seconds(1),
                          .half_life = std::chrono::seconds(1)};
  CHECK(worth.arrivals({0, 1}) == std::vector<Duration>{std::chrono::seconds(1), std::chrono::seconds(2)});
  CHECK(std::abs(worth.of({0, 1}) - 6 * kOne) <= 2);
  worth.journey->shuttle = true;
  worth.journey->places[1] = {0, kOne};
  CHECK(worth.arrivals({0, 1}) == std::vector<Duration>{std::chrono::seconds(1), std::chrono::seconds(3)});
  CHECK(std::abs(worth.of({0, 1}) - 5 * kOne) <= 2);
}

TEST_CASE("bundles: a further task never makes another worth more to a shuttle; to a tour it can") {
  std::size_t on_tour = 0;
  for (std::uint64_t seed = 1; seed <= 100; seed++) {
    CAPTURE(seed);
    CHECK(growing_gains(drawn_worth(seed, 6, true, std::chrono::seconds(1))) == 0);
    on_tour += growing_gains(drawn_worth(seed, 6, false, std::chrono::seconds(1)));
  }
  CHECK(on_tour > 0);
}

TEST_CASE("bundles: where all is near, going through all routes finds the best assignment") {
  for (std::uint64_t seed = 1; seed <= 30; seed++) {
    CAPTURE(seed);
    std::vector<std::shared_ptr<const BundlesBegun>> routed, plain;
    for (std::uint64_t i = 0; i < 3; i++) {
      BundlesBegun agent;
      agent.worth = drawn_worth(1000 * seed + i, 7, seed % 2 == 0, Duration{});
      agent.capacity = static_cast<std::uint32_t>(1 + (seed + i) % 3);
      routed.push_back(share(BundlesBegun(agent)));
      agent.worth.journey.reset();
      plain.push_back(share(std::move(agent)));
    }
    CHECK(best_bundles(routed) == best_bundles(plain));
  }
}

TEST_CASE("known: CBBA on journeys agrees within N D rounds; shuttles earn the share of the optimum that is promised") {
  for (std::uint64_t seed = 1; seed <= 100; seed++)
    for (const char* travel : {"shuttle", "tour"}) {
      CAPTURE(seed);
      CAPTURE(travel);
      lab::Rehearsal rehearsal(seed);
      rehearsal.add("robot", 3 + seed % 4,
                    "cbba{tasks=" + std::to_string(4 + seed % 5) + ", capacity=" + std::to_string(1 + seed % 3) +
                        ", neighbours=ring, travel=" + travel + ", crossing=1s, half_life=1s}");
      rehearsal.start();
      rehearsal.run_until(kStartOfRun + std::chrono::seconds(20));
      const Verdict verdict = rehearsal.verdict("cbba_bundles");
      CHECK_MESSAGE(verdict.holds, verdict.detail);
    }
}

}  // namespace conclave
