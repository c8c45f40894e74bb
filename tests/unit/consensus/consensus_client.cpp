// Clients with several requests under way.

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "protocols/consensus/client_messages.hpp"
#include "unit/lab/consensus_protocols.hpp"
#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::kHop;
using lab::Rehearsal;
using std::chrono::milliseconds;

/// How many requests of the run were open at once at most.
std::int64_t most_open(const Rehearsal& rehearsal) {
  std::int64_t open = 0, most = 0;
  for (const Event& event : rehearsal.events()) {
    if (event.record->as<RequestIssued>()) most = std::max(most, ++open);
    if (event.record->as<RequestCompleted>()) open--;
  }
  return most;
}

void check_all(const Rehearsal& rehearsal) {
  for (const char* checker : {"agreement", "validity", "integrity", "total_order", "belief", "progress"}) {
    const Verdict verdict = rehearsal.verdict(checker);
    CHECK_MESSAGE(verdict.holds, verdict.detail);
  }
}

}  // namespace

TEST_CASE("client: as many requests as it may have are under way, and none is lost when others overtake it") {
  for (const std::string& protocol : lab::consensus_protocols()) {
    CAPTURE(protocol);
    Rehearsal rehearsal;
    rehearsal.add("replica", 4, protocol);
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all, outstanding=5}");
    rehearsal.set_network([](const lab::Letter& letter, Random&) -> std::vector<Duration> {
      const auto* request = letter.body.as<ClientRequest>();
      const bool late = request && ClientSession::plain(request->number) % 3 == 1;
      return {late ? 20 * kHop : kHop};
    });
    rehearsal.start();
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(1));  // Raft has a leader by then
    for (int i = 0; i < 30; i++) rehearsal.request(clients[0]);
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(10));
    CHECK(rehearsal.emitted<RequestCompleted>().size() == 30);
    CHECK(rehearsal.emitted<Executed>().size() == 4 * 30);
    CHECK(most_open(rehearsal) == 5);
    check_all(rehearsal);
  }
}

// Replica 3 hears nothing while the others forget the slots that it lacks. The state that it gets must tell what has
// been executed in each session, or it would answer and execute otherwise than the others from then on.
TEST_CASE("client: its sessions are part of the state that a replica gets from others") {
  Rehearsal rehearsal;
  const AgentRange replicas = rehearsal.add("replica", 4, "pbft{batch=2, checkpoint=4, window=8, resend=50ms}");
  const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all, outstanding=5}");
  rehearsal.set_network([&](const lab::Letter& letter, Random&) -> std::vector<Duration> {
    if (letter.to == replicas[3] && letter.sent < kStartOfRun + milliseconds(500)) return {};
    return {kHop};
  });
  rehearsal.start();
  for (const int ms : {0, 600, 2000}) {  // before it hears anything, while it catches up, and afterwards
    rehearsal.run_until(kStartOfRun + milliseconds(ms));
    for (int i = 0; i < 60; i++) rehearsal.request(clients[0]);
  }
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(10));
  CHECK(rehearsal.emitted<RequestCompleted>().size() == 180);
  std::size_t of_last = 0;
  for (const Event& event : rehearsal.emitted<Executed>()) of_last += event.agent == replicas[3];
  CHECK(of_last >= 60);
  CHECK(of_last < 180);  // the first ones came with the state
  check_all(rehearsal);
}

TEST_CASE("client: who may not ask is refused by every replica, with the reason") {
  for (const std::string& protocol : lab::consensus_protocols(lab::tolerates_byzantine)) {
    CAPTURE(protocol);
    Rehearsal rehearsal;
    rehearsal.add("replica", 4, protocol + "{context={only_clients={groups=[client]}}}");
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all}");
    const AgentRange guests = rehearsal.add("guest", 1, "consensus_client{ask=all}");
    rehearsal.start();
    rehearsal.request(clients[0]);
    rehearsal.request(guests[0]);
    rehearsal.run_until(kStartOfRun + milliseconds(500));
    const auto refusals = rehearsal.emitted<ProposalRefused>();
    REQUIRE(refusals.size() == 4);
    for (const Event& event : refusals) {
      CHECK(event.record->as<ProposalRefused>()->proposer == guests[0]);
      CHECK(event.record->as<ProposalRefused>()->reason == "a client that may not ask");
    }
    REQUIRE(rehearsal.emitted<RequestCompleted>().size() == 1);
    CHECK(rehearsal.emitted<RequestCompleted>().front().agent == clients[0]);
  }
}

}  // namespace conclave
