// The published run of dBFT 2.0: see dbft.cpp. Nobody lies and nothing is lost; some messages are slow.

#include <doctest/doctest.h>

#include <string>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

TEST_CASE("dbft: two have committed and two want another view, for ever; not if commits bind the next leader") {
  for (const std::string rule : {"original", "repaired"}) {
    CAPTURE(rule);
    lab::Rehearsal rehearsal;
    const AgentRange replicas = rehearsal.add("replica", 4, "dbft{rule=" + rule + "}");
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all}");
    rehearsal.set_network([&](const lab::Letter& letter, Random&) {
      const bool slow = letter.body.meaning().phase == "prepare" && letter.body.meaning().role == MessageRole::vote &&
                        (letter.to == replicas[0] || letter.to == replicas[1]);
      return std::vector{slow && letter.sent < kStartOfRun + 10 * lab::kHop ? 50 * lab::kHop : lab::kHop};
    });
    rehearsal.start();
    rehearsal.request(clients[0]);
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(20));
    const Verdict progress = rehearsal.verdict("progress{within=10s}");
    CHECK_MESSAGE(progress.holds == (rule == "repaired"), progress.detail);
    CHECK(rehearsal.emitted<RequestCompleted>().size() == (rule == "repaired" ? 1 : 0));
    CHECK(rehearsal.verdict("agreement").holds);
  }
}

}  // namespace conclave
