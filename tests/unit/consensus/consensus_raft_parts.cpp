// The parts of a Raft replica that own their state.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/consensus/raft/detail/read_index.hpp"
#include "protocols/consensus/raft/detail/term.hpp"

using namespace conclave;

namespace {

RaftReadIndex::QueryPtr raft_read(std::uint32_t client, std::uint64_t number) {
  return share(ClientQuery{.client = agent(client), .number = number});
}

bool is_two_of_three(const VoteSet& voters) {
  return voters.count() >= 2;
}

Time raft_second(std::int64_t seconds) {
  return Time(std::chrono::seconds(seconds));
}

}  // namespace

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

TEST_CASE("raft confirms a read only by a check that began after the read arrived") {
  RaftReadIndex reads(3, std::chrono::seconds(10));
  const auto early = raft_read(3, 1), late = raft_read(4, 1);
  reads.enqueue(early);
  CHECK(reads.wants_check());
  CHECK(reads.begin_check(raft_second(1)) == 1);
  CHECK_FALSE(reads.wants_check());
  reads.enqueue(late);
  reads.begin_check(raft_second(2));

  reads.acknowledge(0, 2, is_two_of_three);
  reads.acknowledge(0, 2, is_two_of_three);
  CHECK_FALSE(reads.has_confirmed_read());
  reads.acknowledge(1, 1, is_two_of_three);
  CHECK(reads.take_confirmed_read() == early);
  CHECK_FALSE(reads.is_open(*early));
  CHECK(reads.is_open(*late));
  CHECK_THROWS_AS(reads.take_confirmed_read(), std::logic_error);
  CHECK_THROWS_AS(reads.acknowledge(1, 3, is_two_of_three), std::logic_error);
}

TEST_CASE("raft's lease counts from the sending of a confirmed check, and no later term inherits it") {
  RaftReadIndex reads(3, std::chrono::seconds(10));
  reads.enqueue(raft_read(3, 1));
  reads.begin_check(raft_second(1));
  reads.begin_check(raft_second(2));
  for (const std::uint32_t rank : {0U, 2U}) reads.acknowledge(rank, 1, is_two_of_three);
  CHECK(reads.lease_holds(raft_second(10)));
  CHECK_FALSE(reads.lease_holds(raft_second(11)));

  reads.begin_term(raft_second(5));
  CHECK_FALSE(reads.lease_holds(raft_second(5)));
  CHECK_FALSE(reads.has_confirmed_read());
  CHECK(reads.latest_check() == 0);
  CHECK(reads.take_open_reads().size() == 1);
}

TEST_CASE("raft limits the leader checks that nobody acknowledges") {
  RaftReadIndex reads(3, Duration::zero());
  for (std::size_t i = 0; i < RaftReadIndex::kChecksInFlightMax; i++) reads.begin_check(Time());
  reads.enqueue(raft_read(3, 1));
  CHECK_FALSE(reads.wants_check());
  CHECK(reads.has_unconfirmed_read());
  for (std::size_t i = 0; i < RaftReadIndex::kChecksKeptMax; i++) reads.begin_check(Time());
  CHECK(reads.latest_check() == RaftReadIndex::kChecksKeptMax);
}
