// Commits across a gap: see chained_hotstuff.cpp. Nobody lies; for a while, who alone has the newest certificate is not
// heard.

#include <doctest/doctest.h>

#include <array>
#include <string>
#include <vector>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

TEST_CASE("chained hotstuff: a commit across a gap is undone by another branch; not if views must be in a row") {
  for (const std::string protocol : {"fast_hotstuff", "chained_hotstuff"}) {
    for (const std::string rule : {"original", "repaired"}) {
      CAPTURE(protocol);
      CAPTURE(rule);
      lab::Rehearsal rehearsal;
      const AgentRange replicas = rehearsal.add("replica", 4, protocol + "{rule=" + rule + "}");
      const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all}");
      rehearsal.set_network([&](const lab::Letter& letter, Random&) {
        const std::vector<Event> certified = rehearsal.emitted<Certified>();
        const AgentId hider = certified.empty() || certified.size() > 7 ? kNobody : certified.back().agent;
        const bool lost = replicas.contains(letter.from) && replicas.contains(letter.to) &&
                          (letter.from == hider || letter.to == hider);
        return lost ? std::vector<Duration>{} : std::vector{lab::kHop};
      });
      rehearsal.start();
      rehearsal.request(clients[0]);
      rehearsal.run_until(kStartOfRun + std::chrono::seconds(60));

      const std::vector<Event> certified = rehearsal.emitted<Certified>();
      REQUIRE(certified.size() >= 4);
      const std::array<std::uint64_t, 4> views{1, 4, 6, 8};
      const std::array<std::size_t, 4> holders{1, 2, 3, 0};
      for (std::size_t i = 0; i < views.size(); i++) {
        CHECK(certified[i].record->as<Certified>()->view == views[i]);
        CHECK(certified[i].agent == replicas[holders[i]]);
      }
      const Verdict agreement = rehearsal.verdict("agreement");
      CHECK_MESSAGE(agreement.holds == (rule == "repaired"), agreement.detail);
      CHECK(agreement.judged > 1u);
      CHECK(rehearsal.emitted<RequestCompleted>().size() == 1);
    }
  }
}

}  // namespace conclave
