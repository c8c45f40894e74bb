// The parts of the trial runs that find the leaders for link faults.

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>

#include "simulator/engine/setup/leader_guesses.hpp"

namespace conclave {
namespace {

struct TrialCosts {
  std::size_t trials = 0;
  std::size_t times = 0;  ///< The sum of the times that the trials have reached.
};

/// The true leader at time t is agent t. A trial finds the wrong agents after the first time that it has named wrongly,
/// or has not named although its fault `is_hard` to follow.
TrialCosts search_leaders(std::uint32_t times, bool (*is_hard)(std::uint32_t)) {
  LeaderGuesses guesses(times);
  TrialCosts costs;
  while (!guesses.is_done()) {
    LeaderGuesses::Leaders found;
    bool has_strayed = false;
    for (auto time = static_cast<std::uint32_t>(guesses.known()); time < guesses.reach(); time++) {
      found.push_back({has_strayed ? kNobody : agent(time)});
      has_strayed |= time < guesses.leaders().size() ? guesses.leaders()[time][0] != agent(time) : is_hard(time);
    }
    costs = {costs.trials + 1, costs.times + guesses.reach()};
    guesses.note_trial(found);
  }

  for (std::uint32_t time = 0; time < times; time++) CHECK(guesses.leaders().at(time)[0] == agent(time));
  return costs;
}

}  // namespace

TEST_CASE("leader guesses: right guesses take two trials, and wrong ones little more than one for each time") {
  CHECK(search_leaders(1, [](std::uint32_t) { return false; }).trials == 1);
  CHECK(search_leaders(100, [](std::uint32_t) { return false; }).trials == 2);
  CHECK(search_leaders(100, [](std::uint32_t time) { return time == 50; }).trials == 4);

  const TrialCosts useless = search_leaders(100, [](std::uint32_t) { return true; });
  CHECK(useless.trials <= 100);
  CHECK(useless.times < 5050 + 5050 / 10);
}

TEST_CASE("leader guesses: after a failure, the next trial guesses nothing") {
  LeaderGuesses guesses(3);
  guesses.note_trial({{agent(0)}, {agent(1)}, {agent(2)}});
  REQUIRE(guesses.is_speculative());

  guesses.note_failure();
  CHECK(guesses.leaders().size() == 1);
  CHECK(guesses.reach() == 2);
  CHECK_FALSE(guesses.is_speculative());
}

}  // namespace conclave
