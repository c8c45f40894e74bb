// The published run of FaB Paxos: see fab.cpp. Replica 0 lies by being two honest ones, and then keeps silent.

#include <doctest/doctest.h>

#include <string>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;

struct FabPlay {
  explicit FabPlay(const std::string& rule) {
    replicas = rehearsal.add("replica", 4, "fab{rule=" + rule + "}");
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

  bool lost(const Letter& letter) const {
    const Meaning meaning = letter.body.meaning();
    if (!meaning.view) return false;
    const auto goes = [&](std::size_t from, std::size_t to) {
      return letter.from == replicas[from] && letter.to == replicas[to];
    };
    switch (*meaning.view) {
      case 0:  // replica 2 alone sees three who have accepted a
        return letter.from == replicas[0] &&
               (meaning.phase == "commitproof" || (meaning.phase == "accepted" && !goes(0, 2)));
      case 1:  // replicas 0, 1 and 3 report, and replicas 1 and 2 hear of the proposal
        if (meaning.phase == "rep") return goes(2, 1);
        return letter.from == replicas[0] || letter.to == replicas[3];
      default: return letter.from == replicas[0];
    }
  }

  Rehearsal rehearsal;
  AgentRange replicas;
  AgentId a{};
};

}  // namespace

TEST_CASE("fab: old and new evidence rule each other out for ever; not if only the newest counts") {
  for (const std::string rule : {"original", "repaired"}) {
    CAPTURE(rule);
    FabPlay play(rule);
    play.rehearsal.run_until(kStartOfRun + std::chrono::seconds(20));
    const Verdict progress = play.rehearsal.verdict("progress{within=10s}");
    CHECK_MESSAGE(progress.holds == (rule == "repaired"), progress.detail);
    CHECK(play.rehearsal.emitted<RequestCompleted>().size() == (rule == "repaired" ? 2 : 0));
    CHECK(play.rehearsal.verdict("agreement").holds);
  }
}

}  // namespace conclave
