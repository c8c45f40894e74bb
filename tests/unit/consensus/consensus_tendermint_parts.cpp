// The parts of a Tendermint replica that own their state.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/consensus/tendermint/detail/lock.hpp"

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
