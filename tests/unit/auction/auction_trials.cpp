// The trials of bidders whose records are old.

#include <doctest/doctest.h>

#include "protocols/auction/assessment/history.hpp"

namespace conclave {

namespace {

void fulfil_contracts(History& history, AgentId bidder, int contracts) {
  for (int i = 0; i < contracts; i++) history.learn({.bidder = bidder, .end = ContractEnd::fulfilled});
}

bool has_trial(const History& history, AgentId bidder) {
  return history.assess(bidder).own_reliability.has_value();
}

}  // namespace

TEST_CASE("auction trials: one lasts ten contracts, and doubles the wait for the next") {
  TrialSchedule trials;
  CHECK_FALSE(trials.is_on_trial(9));
  for (std::uint64_t fulfilled = 10; fulfilled < 20; fulfilled++) {
    CHECK(trials.is_on_trial(fulfilled));
    trials.note_contract(true, fulfilled);
  }
  CHECK_FALSE(trials.is_on_trial(38));
  CHECK(trials.is_on_trial(39));

  trials.note_contract(false, 39);
  CHECK_FALSE(trials.is_on_trial(78));
  CHECK(trials.is_on_trial(79));
}

TEST_CASE("auction trials: a newcomer has the estimates of the best recent winner") {
  History history({.has_trials = true});
  fulfil_contracts(history, agent(1), 30);
  const Assessment winner = history.assess(agent(1)), newcomer = history.assess(agent(2));
  CHECK_FALSE(winner.own_reliability);
  CHECK((newcomer.reliability == winner.reliability && newcomer.risk == winner.risk));
  CHECK(newcomer.own_reliability.value_or(kOne) < winner.reliability);
}

TEST_CASE("auction trials: neither a new name nor a distrusted bidder gets one") {
  History history({.has_trials = true});
  fulfil_contracts(history, agent(1), 30);
  CHECK(has_trial(history, agent(3)));
  history.learn({.auction = 1, .bidder = agent(2), .end = ContractEnd::failed}, 1);
  CHECK_FALSE(has_trial(history, agent(3)));

  history.learn({.auction = 2, .bidder = agent(2), .end = ContractEnd::failed}, 2);
  fulfil_contracts(history, agent(1), 63);
  CHECK(has_trial(history, agent(3)));
  CHECK_FALSE(has_trial(history, agent(2)));

  // The distrust after two breaches lasts for 64 contracts.
  fulfil_contracts(history, agent(1), 1);
  CHECK(has_trial(history, agent(2)));
}

}  // namespace conclave
