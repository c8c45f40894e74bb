// The parts of a Tendermint replica that own their state.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/consensus/tendermint/detail/lock.hpp"
#include "protocols/consensus/tendermint/detail/nil_books.hpp"
#include "protocols/consensus/tendermint/detail/round_changes.hpp"
#include "protocols/consensus/tendermint/detail/round_state.hpp"
#include "protocols/consensus/tendermint/detail/vote_places.hpp"
#include "protocols/consensus/tendermint/round.hpp"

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

TEST_CASE("tendermint's replicas share one book for the nil votes of a phase, while one of them holds it") {
  const AgentRange replicas{agent(0), 4};
  TendermintNilBooks books;
  auto book = books.book_for({.height = 1}, replicas);
  CHECK(books.book_for({.height = 1}, replicas) == book);
  CHECK(books.book_for({.height = 2}, replicas) != book);
  CHECK(books.book_for({.height = 1, .round = 1}, replicas) != book);
  CHECK(books.book_for({.phase = TendermintPhase::precommit, .height = 1}, replicas) != book);
  CHECK(books.book_for({.height = 1}, {agent(4), 4}) != book);

  const std::uint32_t tally = book->tally();
  book.reset();
  CHECK(books.book_for({.height = 1}, replicas)->tally() != tally);
}

TEST_CASE("tendermint's tally keeps the order of votes in its two books and outside them") {
  const Digest value = Digest::of("value");
  const auto nil_book = std::make_shared<VoteBook<TendermintVote>>(Digest{}, 4);
  const auto value_book = std::make_shared<VoteBook<TendermintVote>>(value, 4);
  const std::vector<TendermintVotePtr> votes{share(TendermintVote{}), share(TendermintVote{.value = value}),
                                             share(TendermintVote{.value = Digest::of("other")}),
                                             share(TendermintVote{})};
  votes[0]->mark.set(nil_book);
  votes[1]->mark.set(value_book);

  TendermintTally tally;
  for (std::uint32_t rank = 0; rank < 3; rank++) tally.add(rank, 4, votes[rank]);
  CHECK(nil_book->holds(0, *votes[0]));
  CHECK(value_book->holds(1, *votes[1]));
  CHECK_FALSE(tally.nil_ballot(value_book->tally()));

  nil_book->keep(3, *votes[3], [&] { return votes[3]; });
  tally.count(*tally.nil_ballot(nil_book->tally()), 3, 4, 1);
  CHECK((tally.votes() == votes));
}

TEST_CASE("tendermint keeps small and large places of votes in their order") {
  const std::vector<std::uint32_t> added{7, 65'534, 65'535, 0, 131'071, 3'000'000, 2};
  TendermintVotePlaces places;
  for (const std::uint32_t place : added) places.add(place, 4);

  std::vector<std::uint32_t> visited;
  places.each([&](std::uint32_t place) {
    visited.push_back(place);
    return true;
  });
  CHECK(places.size() == added.size());
  CHECK((visited == added));
}

TEST_CASE("tendermint searches its rounds again only after they have changed") {
  TendermintRoundChanges changes;
  CHECK_FALSE(changes.is_listed(0));
  changes.on_listed(2);
  CHECK(changes.is_listed(2));
  CHECK_FALSE(changes.is_listed(3));
  changes.on_vote();
  CHECK_FALSE(changes.is_listed(2));
  CHECK_FALSE(changes.take_possible_decision());

  changes.on_listed(2);
  changes.on_possible_decision();
  CHECK_FALSE(changes.is_listed(2));
  CHECK(changes.take_possible_decision());
  CHECK_FALSE(changes.take_possible_decision());
}
