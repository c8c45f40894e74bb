// The parts of a Raft replica that own their state.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/consensus/raft/detail/term.hpp"

using namespace conclave;

TEST_CASE("raft's vote is spent until the next term") {
  RaftTerm term;
  term.advance(3);
  term.vote_for(agent(1));
  term.begin_pre_vote();
  term.step_down();
  CHECK(term.may_vote_for(agent(1)));
  CHECK_FALSE(term.may_vote_for(agent(2)));
  CHECK_THROWS_AS(term.vote_for(agent(2)), std::logic_error);
  CHECK_THROWS_AS(term.advance(3), std::logic_error);

  term.note_leader(agent(1));
  term.advance(4);
  CHECK(term.may_vote_for(agent(2)));
  CHECK(term.leader() == kNobody);
}

TEST_CASE("raft's term is led only by a candidate that has voted for itself") {
  RaftTerm term;
  term.begin_pre_vote();
  CHECK_THROWS_AS(term.lead(agent(0)), std::logic_error);
  term.begin_candidacy(agent(0));
  term.lead(agent(0));
  CHECK(term.number() == 1);
  CHECK(term.leader() == agent(0));

  term.step_down();
  CHECK(term.leader() == kNobody);
  CHECK_FALSE(term.may_vote_for(agent(1)));
}

TEST_CASE("raft's term accepts an older record from a faulty disk") {
  RaftTerm term;
  term.restore(5, agent(1));
  term.restore(4, agent(2));
  CHECK(term.number() == 4);
  CHECK(term.voted_for() == agent(2));
}
