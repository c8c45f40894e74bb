// The published run of hBFT: see hbft.cpp. Replica 0 lies by being two honest ones.

#include <doctest/doctest.h>

#include <string>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;

struct HbftPlay {
  explicit HbftPlay(const std::string& rule) {
    replicas = rehearsal.add("replica", 4, "hbft{rule=" + rule + "}");
    const AgentRange clients = rehearsal.add("client", 2, "consensus_client{ask=all}");
    a = clients[0];
    rehearsal.make_twins(replicas[0],
                         [this](std::size_t self, const Letter& letter) { return (self == 0) == of_first(letter); });
    rehearsal.set_network([this](const Letter& letter, Random&) {
      return lost(letter) ? std::vector<Duration>{} : std::vector{lab::kHop};
    });
    rehearsal.start();
    for (const AgentId client : clients) rehearsal.request(client);
  }

  /// In view 0 one self of replica 0 knows request a alone, and deals with replicas 1 and 2; all else is the other's.
  bool of_first(const Letter& letter) const {
    const AgentId other = letter.from == replicas[0] ? letter.to : letter.from;
    return other == a || (letter.body.meaning().view == 0u && (other == replicas[1] || other == replicas[2]));
  }

  /// Replica 2 alone hears who commits in view 0, and nobody hears replica 2 until a second has passed.
  bool lost(const Letter& letter) const {
    const Meaning meaning = letter.body.meaning();
    const bool early = letter.sent < kStartOfRun + std::chrono::seconds(1);
    if (early && letter.from == replicas[2] && replicas.contains(letter.to)) return true;
    return early && meaning.view == 0u && meaning.role == MessageRole::vote && letter.to != replicas[2];
  }

  Rehearsal rehearsal;
  AgentRange replicas;
  AgentId a{};
};

}  // namespace

TEST_CASE("hbft: an honest replica executes what the others drop; not if it waits for a third phase") {
  for (const std::string rule : {"original", "repaired"}) {
    CAPTURE(rule);
    HbftPlay play(rule);
    play.rehearsal.run_until(kStartOfRun + std::chrono::seconds(20));
    const Verdict agreement = play.rehearsal.verdict("agreement");
    CHECK_MESSAGE(agreement.holds == (rule == "repaired"), agreement.detail);
    CHECK(play.rehearsal.emitted<RequestCompleted>().size() == 2);
  }
}

}  // namespace conclave
