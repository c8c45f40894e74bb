// The parts of a PBFT replica that own their state.

#include <doctest/doctest.h>

#include <limits>
#include <set>
#include <stdexcept>
#include <string>

#include "protocols/consensus/pbft/detail/catch_up.hpp"
#include "protocols/consensus/pbft/detail/restart_query.hpp"
#include "protocols/consensus/pbft/detail/shared_stall.hpp"
#include "protocols/consensus/pbft/detail/slot_log.hpp"
#include "protocols/consensus/pbft/detail/view.hpp"

using namespace conclave;

namespace {

constexpr AgentRange kPbftPartsReplicas{agent(0), 4};

PbftProposalPtr null_proposal(std::uint64_t sequence) {
  return share(PbftProposal{.sequence = sequence, .digest = null_batch()->digest()});
}

using QueryAction = PbftRestartQuery::Action;
constexpr PbftRestartQuery::Limits kQueryLimits{.slots_per_answer = 16, .window = 64, .period = Duration(100)};

/// The replica has restarted after slot 10 of view 0, and has sent its first STATUS.
PbftRestartQuery query_after_restart() {
  PbftRestartQuery query(kQueryLimits, false);
  query.on_restart();
  query.on_status(Time(), {0, 10});
  return query;
}

/// The number of times that a replica asks again if it stays at this position.
int repeats_without_progress(PbftRestartQuery::Position position, std::uint64_t heard) {
  PbftRestartQuery query = query_after_restart();
  int repeats = 0;
  for (Time now; repeats < 99 && query.after_step(now, position, heard, true) == QueryAction::set_timer; repeats++) {
    CHECK(query.after_step(now + Duration(1), position, heard, true) == QueryAction::none);
    query.on_timer();
    query.on_status(now += kQueryLimits.period, position);
  }
  return repeats;
}

}  // namespace

TEST_CASE("pbft's view is entered once, and never after the replica has given up on it") {
  PbftView view({.replicas = kPbftPartsReplicas, .quorum = 3, .first_primary = 1});
  CHECK(view.primary() == agent(1));
  CHECK_FALSE(view.is_ahead(0));

  view.await(2);
  CHECK(view.primary() == agent(3));
  CHECK(view.is_ahead(2));
  CHECK_FALSE(view.is_active_in(2));
  CHECK_THROWS_AS(view.enter(1), std::logic_error);
  CHECK_THROWS_AS(view.await(2), std::logic_error);

  view.enter(3);
  CHECK(view.primary() == agent(0));
  CHECK(view.is_active_in(3));
  CHECK_THROWS_AS(view.enter(3), std::logic_error);
}

TEST_CASE("pbft's view accepts any number that Byzantine replicas or a disk can bring") {
  PbftView view({.replicas = kPbftPartsReplicas, .quorum = 3});
  view.enter(std::numeric_limits<std::uint64_t>::max());
  CHECK_NOTHROW(view.await(view.number() + 1));
  view.restore(6, false);
  view.restore(5, true);
  CHECK(view.is_active_in(5));
  CHECK(view.primary() == agent(1));
}

TEST_CASE("pbft's catch-up asks the backups in turn, and gives up after four failures") {
  const PeerRotation rotation(4);
  for (const std::uint32_t primary : {1U, 2U, 3U}) {
    PbftCatchUp catch_up;
    const auto ask = [&] { return catch_up.await_batches(kPbftPartsReplicas, agent(0), agent(primary), rotation); };
    catch_up.start();
    std::set<AgentId> asked{agent(0), agent(primary)};
    for (int i = 0; i < 2; i++) {
      CHECK(asked.insert(ask()).second);
      CHECK(catch_up.note_failure(false));
    }
    CHECK(catch_up.note_failure(false));
    CHECK_FALSE(catch_up.note_failure(false));

    catch_up.stop();
    CHECK_FALSE(catch_up.awaits_batches());
    CHECK_THROWS_AS(ask(), std::logic_error);
  }
}

TEST_CASE("pbft's catch-up stays with a peer that helps, and asks for less after a timeout") {
  const PeerRotation rotation(4);
  PbftCatchUp catch_up;
  catch_up.start();
  const AgentId source = catch_up.await_batches(kPbftPartsReplicas, agent(0), agent(1), rotation);
  catch_up.note_batches(10, 16);
  CHECK(catch_up.batches_wanted() == 16);
  CHECK(catch_up.await_batches(kPbftPartsReplicas, agent(0), agent(1), rotation) == source);

  CHECK(catch_up.note_failure(true));
  CHECK(catch_up.batches_wanted() == 4);
  CHECK(catch_up.timeouts() == 1);
  catch_up.note_progress(Time());
  CHECK(catch_up.timeouts() == 0);

  catch_up.await_decisions();
  CHECK_FALSE(catch_up.awaits_batches_from(source));
}

TEST_CASE("pbft's log executes a slot after its predecessor, once it is decided and has its batch") {
  PbftLog log;
  log.accept(null_proposal(2), null_batch()).decided = null_batch()->digest();
  PbftSlot& first = log.accept(null_proposal(1), nullptr);
  CHECK(log.accepted() == 2);
  CHECK_FALSE(log.execute_next());
  first.decided = null_batch()->digest();
  CHECK_FALSE(log.execute_next());
  first.keep(null_batch());
  CHECK(log.execute_next());
  CHECK(log.unexecuted().begin()->first == 2);
  CHECK(log.execute_next());
  CHECK_FALSE(log.execute_next());
  CHECK(log.executed() == 2);
}

TEST_CASE("pbft's log keeps batches and decisions across views, but no proposals") {
  PbftLog log;
  const PbftProposalPtr proposal = null_proposal(1);
  log.accept(proposal, null_batch()).decided = null_batch()->digest();
  CHECK(log.find(1)->proposal.get() == proposal.get());

  log.leave_view();
  CHECK(log.accepted() == 0);
  CHECK_FALSE(log.find(1)->proposal);
  CHECK(log.execute_next());
}

TEST_CASE("pbft's log discards only executed slots, and only a disk can take it back") {
  PbftLog log;
  for (const std::uint64_t sequence : {4U, 5U}) log.accept(null_proposal(sequence), null_batch());
  CHECK_THROWS_AS(log.truncate(4), std::logic_error);
  log.jump_to(4);
  log.truncate(4);
  CHECK((!log.find(4) && log.find(5)));
  CHECK_THROWS_AS(log.jump_to(4), std::logic_error);
  CHECK_THROWS_AS(log.accept(null_proposal(4), nullptr), std::logic_error);

  log.restore_executed(2);
  const PbftSlot& restored = log.restore_accepted(null_proposal(4), nullptr);
  CHECK(&restored == log.find(4));  // The cache has not kept the discarded slot.
  CHECK(log.executed() == 2);
}

TEST_CASE("pbft's restart query asks again where the answers may have been cut off or lost") {
  struct Row {
    std::string situation;
    PbftRestartQuery::Position position;
    std::uint64_t transferred, heard;
    bool idle;
    QueryAction action;
  };
  for (const Row& row : {Row{"nothing was missed", {0, 10}, 0, 0, true, QueryAction::none},
                         Row{"the answers had room left", {0, 25}, 0, 25, true, QueryAction::none},
                         Row{"the answers were full", {0, 26}, 0, 26, true, QueryAction::set_timer},
                         Row{"the replica is still busy", {0, 26}, 0, 26, false, QueryAction::none},
                         Row{"the answers ended with a view", {1, 10}, 0, 0, true, QueryAction::set_timer},
                         Row{"the answers ended with a state", {0, 128}, 128, 0, true, QueryAction::set_timer},
                         Row{"a peer spoke of a later slot", {0, 12}, 0, 13, true, QueryAction::set_timer}}) {
    CAPTURE(row.situation);
    PbftRestartQuery query = query_after_restart();
    query.on_state(row.transferred);
    CHECK(query.after_step(Time(), row.position, row.heard, row.idle) == row.action);
    CHECK(query.open());
  }
}

TEST_CASE("pbft's restart query waits only once for an idle group, and ends when new slots arrive") {
  PbftRestartQuery query = query_after_restart();
  REQUIRE(query.after_step(Time(), {0, 26}, 26, true) == QueryAction::set_timer);
  SUBCASE("the group is idle") {
    const Time now = Time() + kQueryLimits.period;
    query.on_timer();
    query.on_status(now, {0, 26});
    CHECK(query.after_step(now, {0, 42}, 42, true) == QueryAction::ask_and_set_timer);
  }
  SUBCASE("the group is busy") {
    CHECK(query.after_step(Time(), {0, 26}, 27, false) == QueryAction::cancel_timer);
    CHECK(query.after_step(Time(), {0, 27}, 27, true) == QueryAction::none);
    CHECK_FALSE(query.open());
  }
}

TEST_CASE("pbft's restart query limits its repeats, whether peers lie or have no answer") {
  CHECK(repeats_without_progress({0, 10}, 1000) == 8);
  CHECK(repeats_without_progress({0, 26}, 26) == 2);
}

TEST_CASE("pbft's recovery ends with the first period without progress, or after a full log") {
  CHECK_FALSE(PbftRestartQuery(kQueryLimits, false).on_resend(true));
  PbftRestartQuery query(kQueryLimits, true);
  CHECK(query.recovering());
  SUBCASE("there is no progress") {
    CHECK_FALSE(query.on_resend(false));
  }
  SUBCASE("there is a disk") {
    query.end_recovery();
  }
  SUBCASE("there is always progress") {
    for (int round = 0; round < 2 + 64 / 16; round++) CHECK(query.on_resend(true));
  }
  CHECK_FALSE(query.on_resend(true));
  CHECK_FALSE(query.recovering());
}

TEST_CASE("pbft parts: attempts are futile only if the statuses of nearly a quorum keep arriving") {
  PbftSharedStall stall(10);
  const auto hear_for_12_periods = [&](std::uint32_t peers) {
    for (int period = 0; period < 12; period++) {
      for (std::uint32_t copy = 0; copy < 20; copy++) stall.on_status(copy % peers);
      stall.on_attempt();
    }
  };
  hear_for_12_periods(5);
  CHECK(stall.futile_attempts() == 0);
  hear_for_12_periods(6);
  CHECK(stall.futile_attempts() == 1);
  stall.on_attempt();
  CHECK(stall.futile_attempts() == 2);
  stall.on_progress();
  CHECK(stall.futile_attempts() == 0);
}
