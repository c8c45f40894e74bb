// The parts of a Tendermint replica that own their state.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/consensus/tendermint/detail/lock.hpp"
#include "protocols/consensus/tendermint/detail/round_state.hpp"

using namespace conclave;

TEST_CASE("tendermint's lock yields only to a polka that is not older") {
  const Digest locked = Digest::of("locked"), other = Digest::of("other");
  TendermintLock lock;
  CHECK(lock.allows(other, std::nullopt));
  lock.lock(locked, 2);
  CHECK(lock.is_locked_on(locked, 2));
  CHECK_FALSE(lock.is_locked_on(locked, 3));
  CHECK(lock.allows(locked, std::nullopt));
  CHECK_FALSE(lock.allows(other, std::nullopt));
  CHECK_FALSE(lock.allows(other, 1));
  CHECK(lock.allows(other, 2));
}

TEST_CASE("tendermint's valid value comes with its round, and locks nothing") {
  const TendermintValuePtr value = share(TendermintValue{.height = 1});
  TendermintLock lock;
  CHECK_THROWS_AS(lock.note_polka(nullptr, 3), std::logic_error);
  lock.note_polka(value, 3);
  CHECK(lock.valid_value() == value);
  CHECK(lock.valid_round() == 3U);
  CHECK(lock.allows(Digest::of("other"), std::nullopt));
}

TEST_CASE("tendermint's round allows one prevote and then one precommit, also across a restart") {
  TendermintRoundState round;
  round.begin();
  CHECK_THROWS_AS(round.begin(), std::logic_error);
  CHECK_THROWS_AS(round.note_vote(TendermintPhase::precommit), std::logic_error);
  round.note_vote(TendermintPhase::prevote);
  round.forget_beginning();
  CHECK_THROWS_AS(round.note_vote(TendermintPhase::prevote), std::logic_error);
  round.note_vote(TendermintPhase::precommit);
  CHECK_THROWS_AS(round.note_vote(TendermintPhase::precommit), std::logic_error);

  round.restore_vote(4, TendermintPhase::prevote);
  CHECK(round.number() == 4);
  CHECK(round.begun());
  CHECK_THROWS_AS(round.note_vote(TendermintPhase::prevote), std::logic_error);

  round.enter(5);
  CHECK_FALSE(round.begun());
  CHECK_NOTHROW(round.note_vote(TendermintPhase::prevote));
}
