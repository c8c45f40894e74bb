// PBFT: exact numbers of messages and message delays, and batches that must not be lost over views.

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>

#include "protocols/consensus/pbft/messages.hpp"
#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::kHop;
using lab::Rehearsal;
using std::chrono::milliseconds;

std::int64_t hops(Time time) {
  return (time - kStartOfRun) / kHop;
}

}  // namespace

TEST_CASE("pbft: n - 1, (n - 1)^2, n (n - 1) and n messages a request, decided after three delays") {
  const std::map<std::uint32_t, std::uint64_t> published{{4, 28}, {7, 91}, {10, 190}, {31, 1'891}, {100, 19'900}};
  for (const auto& [n, total] : published) {
    const std::uint32_t replicas = n;  // clang 14 captures no structured binding
    CAPTURE(replicas);
    Rehearsal rehearsal;
    rehearsal.add("replica", n, "pbft");
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client");
    rehearsal.start();
    rehearsal.request(clients[0]);
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(10));
    CHECK(rehearsal.sent() == std::map<std::string_view, std::uint64_t>{{"request", 1},
                                                                        {"pre_prepare", n - 1},
                                                                        {"prepare", (n - 1) * (n - 1)},
                                                                        {"commit", n * (n - 1)},
                                                                        {"reply", n}});
    std::uint64_t all = 0;
    for (const auto& [kind, count] : rehearsal.sent()) all += count;
    CHECK(all - 1 == total);
    CHECK(hops(rehearsal.emitted<Proposed>().front().time) == 1);
    CHECK(rehearsal.emitted<Decided>().size() == n);
    for (const Event& event : rehearsal.emitted<Decided>()) CHECK(hops(event.time) == 1 + 3);
    CHECK(hops(rehearsal.emitted<RequestCompleted>().front().time) == 5);
    CHECK(rehearsal.emitted<PhaseTimedOut>().empty());
  }
}

TEST_CASE("pbft: commits with MACs cost as many messages and no signatures") {
  Rehearsal rehearsal;
  rehearsal.add("replica", 7, "pbft{commits=macs}");
  const AgentRange clients = rehearsal.add("client", 1, "consensus_client");
  rehearsal.start();
  rehearsal.request(clients[0]);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(10));
  CHECK(rehearsal.sent() == std::map<std::string_view, std::uint64_t>{
                                {"request", 1}, {"pre_prepare", 6}, {"prepare", 36}, {"mac_commit", 42}, {"reply", 7}});
  CHECK(hops(rehearsal.emitted<RequestCompleted>().front().time) == 5);
  const Verdict verdict = rehearsal.verdict("certificates");
  CHECK_MESSAGE(verdict.holds, verdict.detail);
}

TEST_CASE("pbft: a read takes two delays and 2 n messages") {
  for (const std::uint32_t n : {4u, 7u, 100u}) {
    CAPTURE(n);
    Rehearsal rehearsal;
    rehearsal.add("replica", n, "pbft");
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client{read_only=100%}");
    rehearsal.start();
    rehearsal.request(clients[0]);
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(10));
    CHECK(rehearsal.sent() == std::map<std::string_view, std::uint64_t>{{"query", n}, {"reply", n}});
    CHECK(hops(rehearsal.emitted<RequestCompleted>().front().time) == 2);
  }
}

// In view 0 the primary alone sees that its batches are prepared, and nobody knows that it does. View 1 begins without
// it and gives the slot to another batch. In view 2 the old primary's certificates come to light and oblige everyone to
// the first batches, which replicas 1 and 2 have prepared and must still have; then the old primary, the one fault of
// four, is gone for good.
TEST_CASE("pbft: a batch that was prepared once is kept, for a certificate may come to light views later") {
  constexpr Time kGone = kStartOfRun + milliseconds(340);
  Rehearsal rehearsal;
  const AgentRange replicas =
      rehearsal.add("replica", 4, "pbft{view_timeout=100ms, resend=600ms, pipeline=1, batch_delay=2ms}");
  const AgentRange clients = rehearsal.add("client", 2, "consensus_client{ask=all, retry=20s}");
  rehearsal.set_network([&](const lab::Letter& letter, Random&) -> std::vector<Duration> {
    const AgentId first = replicas[0];
    const bool old_primary = letter.from == first;
    if (old_primary && letter.sent > kGone) return {};
    if (old_primary && letter.sent > kStartOfRun + milliseconds(50) && !letter.body.as<PbftViewChange>()) return {};
    if (const auto* prepare = letter.body.as<PbftPrepare>())
      if ((prepare->view == 0 && letter.to != first) || prepare->view == 1) return {};
    if (const auto* commit = letter.body.as<PbftCommit>(); commit && commit->view < 2) return {};
    if (const auto* change = letter.body.as<PbftViewChange>()) {
      if (change->view == 1 && old_primary) return {};
      if (change->view == 2 && letter.from == replicas[3]) return {};
    }
    // The second client's request comes after the first batch, so that view 1 makes a batch of both.
    if (letter.from == clients[1]) return {milliseconds(20)};
    return {kHop};
  });
  rehearsal.start();
  for (const AgentId client : clients) rehearsal.request(client);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(15));
  Digest in_view_0, in_view_1, in_view_2;
  for (const Event& event : rehearsal.emitted<Proposed>()) {
    const auto& proposal = *event.record->as<Proposed>();
    if (proposal.sequence != 1) continue;
    if (proposal.view == 0) in_view_0 = proposal.digest;
    if (proposal.view == 1) in_view_1 = proposal.digest;
    if (proposal.view == 2) in_view_2 = proposal.digest;
  }
  CHECK(in_view_0 != Digest());
  CHECK(in_view_1 != Digest());
  CHECK(in_view_1 != in_view_0);
  CHECK(in_view_2 == in_view_0);
  CHECK(rehearsal.emitted<RequestCompleted>().size() == 2);
  for (const char* checker : {"agreement", "validity", "integrity", "total_order", "certificates", "deadlock"}) {
    const Verdict verdict = rehearsal.verdict(checker);
    CHECK_MESSAGE(verdict.holds, verdict.detail);
  }
}

TEST_CASE("pbft: a replica that has left the view alone executes what f + 1 replicas attest, and does not vote") {
  for (const char* stack :
       {"pbft{view_timeout=100ms, resend=40ms}", "pbft{view_timeout=100ms, resend=40ms, commits=macs}"}) {
    CAPTURE(stack);
    constexpr Time kHealed = kStartOfRun + milliseconds(200);
    constexpr Time kSecondAttester = kStartOfRun + std::chrono::seconds(5);
    Rehearsal rehearsal;
    const AgentRange replicas = rehearsal.add("replica", 4, stack);
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all}");
    rehearsal.set_network([&](const lab::Letter& letter, Random&) -> std::vector<Duration> {
      if (letter.to == replicas[3] && replicas.contains(letter.from) && letter.sent < kHealed) return {};
      if (letter.body.as<PbftDecisions>() && letter.from != replicas[0] && letter.sent < kSecondAttester) return {};
      return {kHop};
    });
    const auto of_last = [&](const std::vector<Event>& events) {
      return std::ranges::count(events, replicas[3], &Event::agent);
    };
    rehearsal.start();
    rehearsal.request(clients[0]);
    rehearsal.run_until(kSecondAttester);
    CHECK(rehearsal.sent().at("decisions") > 6);  // replica 0 has attested several times
    CHECK(of_last(rehearsal.emitted<Decided>()) == 0);
    rehearsal.request(clients[0]);
    rehearsal.run_until(kSecondAttester + std::chrono::seconds(2));
    CHECK(of_last(rehearsal.emitted<Executed>()) == 2);
    CHECK(of_last(rehearsal.emitted<Voted>()) == 0);
    CHECK(rehearsal.emitted<ViewEntered>().size() == 1);
    const std::uint64_t attestations = rehearsal.sent().at("decisions");
    rehearsal.run_until(kSecondAttester + std::chrono::seconds(20));
    CHECK(rehearsal.sent().at("decisions") == attestations);
    for (const char* checker : {"agreement", "validity", "integrity", "total_order", "certificates"}) {
      const Verdict verdict = rehearsal.verdict(checker);
      CHECK_MESSAGE(verdict.holds, verdict.detail);
    }
  }
}

// Replica 2 is the liar and says nothing, 1 has executed the request and wants no more, 3 has given up on view 0 and
// votes in it no longer. All that it takes to go on is that the primary gives up as well: with 3 it makes f + 1.
TEST_CASE("pbft: a primary that cannot finish gives up on its own view") {
  Rehearsal rehearsal;
  const AgentRange replicas = rehearsal.add("replica", 4, "pbft{view_timeout=100ms, resend=40ms}");
  const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all, retry=300ms}");
  rehearsal.set_network([&](const lab::Letter& letter, Random&) -> std::vector<Duration> {
    if (letter.from == replicas[2]) return {};
    const bool early = letter.sent < kStartOfRun + milliseconds(120);
    if (early && letter.body.as<PbftCommit>() && letter.to != replicas[1]) return {};
    return {kHop};
  });
  rehearsal.start();
  rehearsal.request(clients[0]);
  rehearsal.run_until(kStartOfRun + milliseconds(119));
  CHECK(rehearsal.emitted<Executed>().size() == 1);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(15));
  CHECK(rehearsal.emitted<RequestCompleted>().size() == 1);
  for (const char* checker : {"agreement", "integrity", "total_order", "certificates", "deadlock", "progress"}) {
    const Verdict verdict = rehearsal.verdict(checker);
    CHECK_MESSAGE(verdict.holds, verdict.detail);
  }
}

// Replica 3 is the liar and says nothing. The VIEW-CHANGE of replica 2 for view 1 is lost, so 0 and 1 wait for a quorum
// that they will never see; 2 has seen one, waited for NEW-VIEW, and gone on to view 2, and speaks of nothing else any
// more.
TEST_CASE("pbft: who has gone on to a later view has given up on this one, too") {
  Rehearsal rehearsal;
  const AgentRange replicas = rehearsal.add("replica", 4, "pbft{view_timeout=100ms, resend=40ms}");
  const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all, retry=300ms}");
  rehearsal.set_network([&](const lab::Letter& letter, Random&) -> std::vector<Duration> {
    if (letter.from == replicas[3]) return {};
    const auto* pre_prepare = letter.body.as<PbftPrePrepare>();
    if (pre_prepare && pre_prepare->proposal->view == 0) return {};
    const auto* change = letter.body.as<PbftViewChange>();
    if (change && change->view == 1 && letter.from == replicas[2]) return {};
    return {kHop};
  });
  rehearsal.start();
  rehearsal.request(clients[0]);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(15));
  CHECK(rehearsal.emitted<RequestCompleted>().size() == 1);
  for (const char* checker : {"agreement", "integrity", "total_order", "certificates", "deadlock", "progress"}) {
    const Verdict verdict = rehearsal.verdict(checker);
    CHECK_MESSAGE(verdict.holds, verdict.detail);
  }
}

// Replica 3 never receives the VIEW-CHANGE of replica 2, and its vote is needed because replica 0 is silent.
TEST_CASE("pbft: a backup fetches the view changes that a short NEW-VIEW names, and enters the view only with them") {
  for (const bool answered : {true, false}) {
    CAPTURE(answered);
    Rehearsal rehearsal;
    const AgentRange replicas = rehearsal.add("replica", 4, "pbft{view_timeout=100ms, resend=40ms, new_view=digests}");
    const AgentRange clients = rehearsal.add("client", 1, "consensus_client{ask=all}");
    rehearsal.set_network([&](const lab::Letter& letter, Random&) -> std::vector<Duration> {
      if (letter.from == replicas[0] || (!answered && letter.body.as<PbftViewChanges>())) return {};
      if (letter.body.as<PbftViewChange>() && letter.from == replicas[2] && letter.to == replicas[3]) return {};
      return {kHop};
    });
    rehearsal.start();
    rehearsal.request(clients[0]);
    rehearsal.run_until(kStartOfRun + milliseconds(250));
    CHECK(rehearsal.emitted<RequestCompleted>().size() == (answered ? 1 : 0));
    CHECK(rehearsal.sent().contains("view_change_fetch"));
    CHECK_FALSE(rehearsal.sent().contains("new_view"));
  }
}

}  // namespace conclave
