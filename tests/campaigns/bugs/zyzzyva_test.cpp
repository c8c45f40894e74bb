// The published runs of Zyzzyva: see zyzzyva.cpp. Replica 0 lies by being two honest ones.

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;

/// Four replicas, of which the first leads view 0. One of its selves, the hider, orders the requests of some clients
/// and gets their certificates; nobody else sees what it knows, until it is shown. One more client is served in view 1.
struct ZyzzyvaPlay {
  /// The client of view 1 gets the answers of all, or so few that it makes a certificate.
  enum class Answers { all, quorum };

  ZyzzyvaPlay(const std::string& rule, std::uint32_t hidden_requests, Answers wanted) : answers(wanted) {
    replicas = rehearsal.add("replica", 4, "zyzzyva{rule=" + rule + "}");
    const AgentRange clients = rehearsal.add("client", hidden_requests + 1, "zyzzyva_client");
    hidden = {clients.first, hidden_requests};
    client = clients[hidden_requests];
    rehearsal.make_twins(replicas[0], [this](std::size_t self, const Letter& letter) {
      return (self == kHider) == (shown || for_hider(letter));
    });
    rehearsal.set_network([this](const Letter& letter, Random&) {
      return lost(letter) ? std::vector<Duration>{} : std::vector{lab::kHop};
    });
    rehearsal.start();
  }

  static constexpr std::size_t kHider = 0;

  /// What the hider hears and says before it is shown: all of view 0, but for how that ends.
  bool for_hider(const Letter& letter) const {
    const Meaning meaning = letter.body.meaning();
    return hidden.contains(letter.from) || hidden.contains(letter.to) ||
           (meaning.role == MessageRole::proposal && meaning.view == 0u);
  }

  bool lost(const Letter& letter) const {
    const Meaning meaning = letter.body.meaning();
    if (shown) return letter.from == replicas[1] || letter.to == replicas[1];
    // Replica 1 hears of no order in view 0, and begins view 1 without replica 3.
    if (letter.to == replicas[1] && meaning.role == MessageRole::proposal && meaning.view == 0u) return true;
    if (letter.to == replicas[1] && letter.from == replicas[3] && meaning.phase == "view-change") return true;
    // Hidden clients reach replica 0 alone; the other one everybody else.
    if (hidden.contains(letter.from)) return letter.to != replicas[0];
    if (letter.from == replicas[0] && letter.to == client) return answers == Answers::quorum;
    return letter.from == client && letter.to == replicas[0];
  }

  /// Runs until the client is served, then for two seconds in which the hider shows what it knows, and replica 1 is cut
  /// off. Returns whether clients agree on what is where.
  bool agree() {
    for (const AgentId each : hidden) rehearsal.request(each);
    rehearsal.request(client);
    for (int i = 0; i < 1000 && rehearsal.emitted<RequestCompleted>().empty(); i++)
      rehearsal.run_until(rehearsal.now() + lab::kHop);
    const std::vector<Event> served = rehearsal.emitted<RequestCompleted>();
    REQUIRE(served.size() == 1);
    CHECK(served.front().agent == client);
    shown = true;
    rehearsal.run_until(rehearsal.now() + std::chrono::seconds(2));
    CHECK(rehearsal.emitted<RequestCompleted>().size() == 1 + hidden.count);
    return rehearsal.verdict("agreement").holds;
  }

  const Answers answers;
  Rehearsal rehearsal;
  AgentRange replicas, hidden;
  AgentId client{};
  bool shown = false;
};

}  // namespace

TEST_CASE("zyzzyva: a hidden certificate, shown later, undoes what is done; not if evidence counts by its view") {
  using Answers = ZyzzyvaPlay::Answers;
  CHECK(!ZyzzyvaPlay("original", 1, Answers::all).agree());
  CHECK(!ZyzzyvaPlay("newest", 1, Answers::all).agree());
  CHECK(ZyzzyvaPlay("longest", 1, Answers::all).agree());
  CHECK(ZyzzyvaPlay("repaired", 1, Answers::all).agree());
}

TEST_CASE("zyzzyva: a longer certificate beats a newer one; not if the newest one wins") {
  using Answers = ZyzzyvaPlay::Answers;
  CHECK(!ZyzzyvaPlay("original", 2, Answers::quorum).agree());
  CHECK(ZyzzyvaPlay("newest", 2, Answers::quorum).agree());
  CHECK(!ZyzzyvaPlay("longest", 2, Answers::quorum).agree());
  CHECK(ZyzzyvaPlay("repaired", 2, Answers::quorum).agree());
}

}  // namespace conclave
