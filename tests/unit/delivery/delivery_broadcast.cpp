// Order among messages to many: what causal order costs them, and total order that outlives any member.

#include <doctest/doctest.h>

#include <algorithm>
#include <initializer_list>
#include <string>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;
using std::chrono::milliseconds;

/// Loses a tenth and lets what it delays be overtaken.
std::vector<Duration> bad_link(const Letter&, Random& random) {
  if (random.below(10) == 0) return {};
  return {std::chrono::microseconds(500 + random.below(30'000))};
}

/// Bytes that the layer `causal` adds to the last message, after everybody has written to everybody.
std::size_t causal_bytes(std::uint32_t agents, const std::string& pattern) {
  Rehearsal rehearsal;
  std::size_t most = 0;
  rehearsal.on_delivery([&](const Letter& letter) {
    const std::size_t bytes = letter.body.encode().bytes.size();
    most = std::max(most, bytes);
  });
  const AgentRange peers = rehearsal.add("peer", agents, "causal, traffic{pattern=" + pattern + "}");
  rehearsal.start();
  for (std::uint32_t round = 0; round < 3 * agents; round++) {
    for (const AgentId peer : peers) rehearsal.request(peer);
    rehearsal.run_until(rehearsal.now() + milliseconds(10));
  }
  return most;
}

constexpr std::string_view kAtomic =
    "exactly_once{timeout=50ms}, fifo{patience=100ms}, atomic_broadcast, traffic{pattern=all}";

/// Who has last said that it leads.
AgentId leader(const Rehearsal& rehearsal) {
  AgentId last = kNobody;
  for (const Event& event : rehearsal.emitted<ViewEntered>())
    if (event.record->as<ViewEntered>()->leader == event.agent) last = event.agent;
  return last;
}

void expect(const Rehearsal& rehearsal, std::initializer_list<const char*> checks) {
  for (const char* check : checks) {
    const Verdict verdict = rehearsal.verdict(check);
    CHECK_MESSAGE(verdict.holds, check << ": " << verdict.detail);
  }
}

}  // namespace

TEST_CASE("causal: among broadcasts the counts are a vector, among unicasts a matrix") {
  constexpr std::size_t kCount = 20;  // bytes
  CHECK(causal_bytes(12, "all") - causal_bytes(6, "all") == kCount * (12 - 6));
  CHECK(causal_bytes(12, "turn") - causal_bytes(6, "turn") == kCount * (12 * 11 - 6 * 5));
}

TEST_CASE("causal: broadcasts and unicasts are in one order") {
  for (std::uint64_t seed = 1; seed <= 5; seed++) {
    CAPTURE(seed);
    Rehearsal rehearsal(seed);
    rehearsal.set_network(bad_link);
    const std::string layers = "exactly_once{timeout=50ms}, causal, ";
    const AgentRange criers = rehearsal.add("crier", 3, layers + "traffic{to=hearer, pattern=all, answers=50%}");
    const AgentRange hearers = rehearsal.add("hearer", 4, layers + "traffic{to=crier, pattern=random, answers=50%}");
    rehearsal.start();
    for (int i = 0; i < 40; i++) {
      for (const AgentId crier : criers) rehearsal.request(crier);
      rehearsal.request(hearers[0]);
      rehearsal.run_until(rehearsal.now() + milliseconds(5));
    }
    rehearsal.run_until(rehearsal.now() + std::chrono::seconds(30));
    expect(rehearsal, {"causal_order", "no_duplication", "delivery_integrity", "conservation{within=20s}"});
    CHECK(!rehearsal.emitted<MessageHeld>().empty());
  }
}

TEST_CASE("sequencer: one that has lost its memory begins a new epoch, and the order goes on") {
  Rehearsal rehearsal;
  const AgentRange peers =
      rehearsal.add("peer", 4, "exactly_once{timeout=50ms, cap=200ms}, sequencer, traffic{pattern=all}");
  rehearsal.misbehave(peers[0], "crash_recover{at=1s, until=1500ms, state=lost}");
  rehearsal.start();
  for (int i = 0; i < 60; i++) {
    for (const AgentId peer : peers)
      if (peer != peers[0]) rehearsal.request(peer);
    rehearsal.run_until(rehearsal.now() + milliseconds(50));
  }
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(20));
  expect(rehearsal, {"common_order", "no_duplication", "delivery_integrity", "conservation{within=10s}"});
}

TEST_CASE("atomic_broadcast: the order goes on whoever crashes, its leader included") {
  bool led = false;
  for (std::uint32_t victim = 0; victim < 5; victim++) {
    CAPTURE(victim);
    Rehearsal rehearsal(7);
    rehearsal.set_network(bad_link);
    const AgentRange peers = rehearsal.add("peer", 5, kAtomic);
    rehearsal.misbehave(peers[victim], "crash{at=3s}");
    rehearsal.start();
    for (int i = 0; i < 60; i++) {
      for (const AgentId peer : peers) rehearsal.request(peer);
      rehearsal.run_until(rehearsal.now() + milliseconds(100));
      if (i == 29) led = led || leader(rehearsal) == peers[victim];
    }
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(30));
    expect(rehearsal, {"common_order", "fifo_order", "no_duplication", "delivery_integrity",
                       "conservation{within=20s, complete=true}"});
    // Four live members wrote 60 messages each to three others that live.
    CHECK(rehearsal.emitted<MessageReceived>().size() >= 4 * 60 * 3);
  }
  CHECK(led);
}

TEST_CASE("atomic_broadcast: all hear of a message of which the leader alone has heard") {
  // As if its author had crashed while it sent: everybody passes a bundle on before its place is agreed.
  Rehearsal rehearsal;
  AgentId first = kNobody, author = kNobody;
  rehearsal.set_network([&](const Letter& letter, Random&) {
    const bool cut = (letter.from == author && letter.to != first) || (letter.to == author && letter.from != first);
    return cut ? std::vector<Duration>{} : std::vector<Duration>{milliseconds(1)};
  });
  const AgentRange peers = rehearsal.add("peer", 5, kAtomic);
  rehearsal.start();
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(3));
  first = leader(rehearsal);
  REQUIRE(peers.contains(first));
  author = peers[(peers.rank(first) + 1) % 5];
  rehearsal.request(author);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(5));
  CHECK(rehearsal.emitted<MessageReceived>().size() == 4);
}

}  // namespace conclave
