// The parts of a PBFT replica that own their state.

#include <doctest/doctest.h>

#include <limits>
#include <stdexcept>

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
