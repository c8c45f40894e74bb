// The parts of Mysticeti that can be tested alone.

#include <doctest/doctest.h>

#include "protocols/consensus/mysticeti/late_peers.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

TEST_CASE("a peer is late from a query that outlasts a whole retry period until its next useful answer") {
  MysticetiLatePeers peers;
  CHECK_FALSE(peers.note_open_query(1, Time(1s)));
  peers.note_retry(Time(2s));

  CHECK_FALSE(peers.note_open_query(2, Time(3s)));
  CHECK(peers.note_open_query(1, Time(2s)));
  CHECK(peers.contains(1));
  CHECK_FALSE(peers.contains(2));

  peers.note_progress();
  CHECK(peers.contains(1));
  CHECK_FALSE(peers.note_open_query(3, Time(1s)));

  peers.note_useful_answer(1);
  CHECK_FALSE(peers.contains(1));
}

}  // namespace
}  // namespace conclave
