// A member's knowledge of the root: its epoch never decreases, and only a root begins revisions.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/hierarchy/member/detail/leadership.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

TEST_CASE("leadership: each term belongs to one elector") {
  const Leadership leadership({agent(10), 3}, agent(10));
  CHECK(leadership.root() == agent(10));
  CHECK(leadership.owner_of({7, 1}) == agent(11));
  CHECK(leadership.elector_list() == std::vector{agent(10), agent(11), agent(12)});
}

TEST_CASE("leadership: only an elector leads, and only while it leads does it begin revisions") {
  Leadership leadership({agent(0), 3}, agent(0));
  CHECK_THROWS_AS(leadership.take_over(agent(3), {3, 1}), std::logic_error);
  leadership.take_over(agent(1), {4, 1});
  CHECK(leadership.begin_revision() == Epoch{4, 2});
  leadership.resign();
  CHECK(leadership.root() == agent(1));
  CHECK_THROWS_AS(leadership.begin_revision(), std::logic_error);
}

TEST_CASE("leadership: the known epoch never decreases") {
  Leadership leadership({agent(0), 3}, agent(0));
  leadership.obey({4, 5});
  leadership.learn_term({4, 9});
  CHECK(leadership.known() == Epoch{4, 5});
  leadership.learn_term({8, 3});
  CHECK(leadership.known() == Epoch{8, 0});
  CHECK_THROWS_AS(leadership.obey({4, 6}), std::logic_error);
  CHECK_THROWS_AS(leadership.take_over(agent(1), {7, 1}), std::logic_error);
}

TEST_CASE("leadership: an elector confirms the latest confirmable heartbeat of its present root") {
  Leadership leadership({agent(0), 3}, agent(0));
  leadership.note_root_heartbeat({3, 1}, Time(200ms), true);
  leadership.note_root_heartbeat({3, 1}, Time(100ms), true);
  leadership.note_root_heartbeat({3, 2}, Time(300ms), false);
  CHECK(leadership.confirmable_heartbeat() == Time(200ms));
  leadership.follow(agent(1), {7, 1});
  CHECK(leadership.confirmable_heartbeat() == Time());
}

}  // namespace
}  // namespace conclave
