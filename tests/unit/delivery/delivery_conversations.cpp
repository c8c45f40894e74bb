// Conversations with an order of their own each.

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "simulator/scenario/load.hpp"
#include "unit/lab/rehearsal.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;
using std::chrono::milliseconds;

}  // namespace

TEST_CASE("conversations: a late message holds up only those of its own conversation, if they must wait") {
  Rehearsal rehearsal;
  int letters = 0;  // the first two are late: of a strict conversation, and of one without order
  rehearsal.set_network([&](const Letter&, Random&) {
    return std::vector<Duration>{++letters <= 2 ? milliseconds(50) : milliseconds(1)};
  });
  const AgentRange writer = rehearsal.add(
      "a", 1, "conversations{orders=[strict, none, per_key]}, traffic{to=b, conversations=3, keys=3, burst=6}");
  rehearsal.add("b", 1, "conversations, traffic{to=a}");
  rehearsal.start();
  rehearsal.request(writer[0]);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(1));
  std::vector<std::uint64_t> received;
  for (const Event& event : rehearsal.emitted<MessageReceived>())
    received.push_back(event.record->as<MessageReceived>()->message.number);
  CHECK(received == std::vector<std::uint64_t>{3, 5, 6, 1, 4, 2});
  const auto held = rehearsal.emitted<MessageHeld>();
  REQUIRE(held.size() == 1);
  CHECK(held[0].record->as<MessageHeld>()->conversation == 0);
  CHECK(held[0].record->as<MessageHeld>()->position == 1);
}

TEST_CASE("conversations: each order is kept by its layer, and by no other") {
  const auto run = [](const std::string& order, const std::string& check) {
    Rehearsal rehearsal;
    rehearsal.set_network([](const Letter&, Random& random) {
      if (random.below(10) == 0) return std::vector<Duration>{};
      return std::vector<Duration>{std::chrono::microseconds(500 + random.below(40'000))};
    });
    const AgentRange peers = rehearsal.add("peer", 4,
                                           "exactly_once{timeout=50ms}, conversations{orders=[" + order +
                                               "]}, traffic{pattern=random, keys=3, requires=50%, answers=60%}");
    rehearsal.start();
    for (int i = 0; i < 50; i++) {
      for (const AgentId peer : peers) rehearsal.request(peer);
      rehearsal.run_until(rehearsal.now() + milliseconds(10));
      if (i % 10 == 5) rehearsal.restart(peers[i % 4]);
    }
    rehearsal.run_until(rehearsal.now() + std::chrono::seconds(30));
    CHECK(rehearsal.verdict("no_duplication").holds);
    CHECK(rehearsal.verdict("conservation{within=20s}").holds);
    return rehearsal.verdict(check).holds;
  };
  CHECK(run("strict", "fifo_order"));
  CHECK(run("causal", "causal_order"));
  CHECK(run("per_key", "key_order"));
  CHECK(run("dependencies", "dependency_order"));
  CHECK(!run("strict", "causal_order"));
  CHECK(!run("per_key", "fifo_order"));
  CHECK(!run("none", "key_order"));
  CHECK(!run("none", "dependency_order"));
}

TEST_CASE("conversations: an unknown order is refused") {
  const Loaded loaded = load_scenario_text(
      "seed: 1\nplatform: { star: { hosts: 2 } }\nagents:\n  - { group: peer, count: 2, stack: [conversations, "
      "traffic],"
      " conversations: { orders: [strict, casual] } }\nstop_at: 1s\n",
      "conversations.yaml");
  CHECK(!loaded.scenario.has_value());
  CHECK_MESSAGE(loaded.errors.find("did you mean `causal`?") != std::string::npos, loaded.errors);
}

}  // namespace conclave
