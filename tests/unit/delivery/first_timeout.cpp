#include "protocols/delivery/reliable/detail/first_timeout.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <vector>

#include "unit/lab/rehearsal.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

TEST_CASE("first timeout: one measurement lowers it, but not below its minimum") {
  FirstTimeout first(5s, 300ms);
  CHECK(first.value() == 5s);
  first.measured(agent(1), 400ms);
  CHECK(first.value() == 800ms);
  first.measured(agent(1), 1ms);
  CHECK(first.value() == 300ms);
}

TEST_CASE("first timeout: only two slow receivers raise it") {
  FirstTimeout first(1s, 300ms);
  first.measured(agent(1), 3s);
  first.measured(agent(1), 4s);
  CHECK(first.value() == 1s);
  first.measured(agent(2), 2s);
  CHECK(first.value() == 4s);
  first.measured(agent(3), 200ms);
  CHECK(first.value() == 400ms);
}

TEST_CASE("first timeout: a stated one below the minimum is not raised") {
  CHECK(FirstTimeout(50ms, 300ms).value() == 50ms);
}

TEST_CASE("first timeout: a lost message to a new receiver is repeated after the sender's usual time") {
  lab::Rehearsal rehearsal;
  rehearsal.set_network(
      [](const lab::Letter& letter, Random&) { return std::vector<Duration>(letter.to == agent(2) ? 0 : 1, 5ms); });
  const AgentRange peers = rehearsal.add("peer", 3, "exactly_once{timer=adaptive, timeout=5s}, traffic");
  rehearsal.start();

  rehearsal.request(peers[0]);
  rehearsal.run_until(kStartOfRun + 100ms);
  rehearsal.request(peers[0]);
  rehearsal.run_until(kStartOfRun + 350ms);
  CHECK(rehearsal.emitted<Retransmitted>().size() == 1);
}

}  // namespace
}  // namespace conclave
