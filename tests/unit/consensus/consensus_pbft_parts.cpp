// The parts of a PBFT replica that own their state.

#include <doctest/doctest.h>

#include <limits>
#include <set>
#include <stdexcept>

#include "protocols/consensus/pbft/detail/catch_up.hpp"
#include "protocols/consensus/pbft/detail/view.hpp"

using namespace conclave;

namespace {

constexpr AgentRange kPbftPartsReplicas{agent(0), 4};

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
