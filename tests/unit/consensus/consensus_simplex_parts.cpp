// The parts of a Simplex replica that own their state.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/consensus/simplex/block_fetch.hpp"

using namespace conclave;

TEST_CASE("simplex asks each peer for a block once, and at most eight, before it waits") {
  for (const std::uint32_t peers : {3U, 20U}) {
    SimplexBlockFetch fetch(peers);
    fetch.start();
    for (int expiry = 0; expiry < 2; expiry++) {
      fetch.forget_refusals();
      std::uint32_t asked = 0;
      do fetch.note_request(agent(++asked));
      while (fetch.note_refusal(agent(asked)));
      CHECK(asked == std::min(peers, 8U));
    }
  }
}

TEST_CASE("simplex counts only the refusal of the peer that the current search has asked last") {
  SimplexBlockFetch fetch(3);
  fetch.start();
  CHECK_THROWS_AS(fetch.start(), std::logic_error);
  fetch.note_request(agent(1));
  CHECK_FALSE(fetch.note_refusal(agent(2)));
  CHECK(fetch.note_refusal(agent(1)));

  fetch.stop();
  fetch.start();
  CHECK_FALSE(fetch.note_refusal(agent(1)));
}
