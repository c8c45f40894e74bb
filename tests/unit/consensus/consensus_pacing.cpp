// The retransmission policy, and the rules for timers under load.

#include <doctest/doctest.h>

#include <map>
#include <set>

#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/pbft/timers.hpp"

namespace conclave {
namespace {

constexpr Time pacing_time(std::int64_t time_ms) {
  return kStartOfRun + std::chrono::milliseconds(time_ms);
}

ClientRequestPtr request_of_size(std::uint32_t bytes, std::uint32_t client = 9) {
  return share(ClientRequest{.client = agent(client), .number = 1, .operation = {bytes}});
}

/// The first of four agents, whose transport holds what the test says.
struct QueueingAgent final : ConnectionsView {
  QueueingAgent() { roster.add("replica", 4, "pbft"); }
  std::uint64_t unsent_bytes(AgentId) const override { return 0; }
  Duration window_wait(AgentId) const override { return {}; }
  std::uint64_t unacknowledged_bytes(AgentId peer) const override { return held.contains(peer) ? held.at(peer) : 0; }

  View view(std::int64_t now_ms) {
    View made{agent(0), pacing_time(now_ms), roster.groups()[0].agents, roster, random, crypto, sent_until};
    made.connections = tcp ? this : nullptr;
    return made;
  }
  void send(std::int64_t now_ms, Recipients to, const RecordPtr& body) {
    Outbox out;
    out.put(Send{std::move(to), body});
    history.record(view(now_ms), out);
  }
  bool queued(std::int64_t now_ms, std::uint32_t peer, std::int64_t sent_ms) {
    return history.queued(view(now_ms), agent(peer), pacing_time(sent_ms), Bandwidth{8'000'000});
  }

  bool tcp = false;
  Time sent_until{};
  std::map<AgentId, std::uint64_t> held;
  Roster roster;
  Random random{Stream(1, "pacing")};
  KeyRing keys{SignatureScheme::modelled, 1, 4};
  Crypto crypto{keys, agent(0), {}};
  SendHistory history;
};

}  // namespace

TEST_CASE("pacing: under TCP a message is queued until the connection holds only later ones") {
  QueueingAgent sender;
  sender.tcp = true;
  const RecordPtr later = request_of_size(5000);
  const std::uint64_t bytes = later->encode().wire_bytes();
  sender.send(10, Recipients::range({agent(0), 4}), request_of_size(100'000));
  sender.send(20, Recipients::range({agent(0), 4}), later);
  sender.send(30, Recipients::list({agent(1), agent(3)}), later);
  sender.held = {{agent(1), 2 * bytes}, {agent(2), bytes + 1}};
  CHECK_FALSE(sender.queued(40, 1, 10));
  CHECK(sender.queued(40, 1, 20));
  CHECK(sender.queued(40, 2, 10));
  CHECK_FALSE(sender.queued(40, 3, 30));
}

TEST_CASE("pacing: without TCP a message is queued until its step has left the link, whatever follows it") {
  QueueingAgent sender;
  sender.send(10, Recipients::range({agent(0), 4}), request_of_size(100'000));  // 3 copies of 100 ms
  sender.sent_until = pacing_time(311);
  sender.send(20, Recipients::one(agent(1)), request_of_size(500'000));
  sender.sent_until = pacing_time(812);
  CHECK(sender.queued(308, 3, 10));
  CHECK_FALSE(sender.queued(312, 3, 10));
  CHECK(sender.queued(809, 1, 20));
  CHECK_FALSE(sender.queued(812, 1, 20));
  CHECK_FALSE(sender.queued(30, 1, 5));
}

TEST_CASE("pacing: the sum of growing timeouts respects their limit") {
  constexpr Duration kSecond = std::chrono::seconds(1);
  CHECK(sum_of_grown_timeouts(kSecond, Factor::of(3), 0, 20 * kSecond) == Duration::zero());
  CHECK(sum_of_grown_timeouts(kSecond, Factor::of(3), 4, 20 * kSecond) == (3 + 9 + 20 + 20) * kSecond);
  CHECK(sum_of_grown_timeouts(kSecond, {Factor::kMost}, 100, kLongestDuration) == kLongestDuration);
}

TEST_CASE("pacing: a timeout grows by its factor, and saturates") {
  const Duration second = std::chrono::seconds(1);
  CHECK(grown_timeout(second, Factor::of(2), 3) == 8 * second);
  CHECK(grown_timeout(second, Factor::of(1.5), 2) == second * 9 / 4);
  CHECK(grown_timeout(second, Factor::of(1), UINT64_MAX) == second);
  CHECK(grown_timeout(second, Factor::of(2), UINT64_MAX) == kLongestDuration);
}

TEST_CASE("pacing: a view that takes L when empty takes L / (1 - load), and a full batch takes 1.4 s") {
  // A request of 1000 bytes takes the leader 1 ms, and 750 arrive per second.
  const ClientLoad load{.request_bytes = 1000,
                        .sessions = 10'000,
                        .open_loop = true,
                        .utilisation = 0.75,
                        .arrivals_per_s = 750,
                        .arrival_bytes = 1000};
  const auto view = [](MessageEstimate batch) {
    return Duration(std::chrono::milliseconds(125)) + repeated(std::chrono::microseconds(1), batch.bytes);
  };
  const ViewBatches batches(load, 10'000, std::nullopt, view);
  CHECK(batches.usual_view() == std::chrono::milliseconds(500));
  CHECK(batches.full().bytes == 1'400'000);
  CHECK(ViewBatches(load, 400, std::nullopt, view).full().bytes == 400'000);
  CHECK(ViewBatches(load, 10'000, ByteCount{100'000}, view).usual().bytes == 100'000);
}

TEST_CASE("pacing: a PBFT backup waits for a primary with a backlog, but not for one that serves a session twice") {
  const auto postponed = [](bool extends, std::uint32_t second_client, std::int64_t second_ms) {
    Outbox out;
    PbftViewTimer timer(std::chrono::seconds(2), extends);
    timer.await_request(pacing_time(0), 7, out);
    timer.on_overtaken(pacing_time(500), Batch{.requests = {request_of_size(1, 8)}});
    timer.on_overtaken(pacing_time(second_ms), Batch{.requests = {request_of_size(1, second_client)}});
    return timer.postpone(pacing_time(2000), out);
  };
  CHECK(postponed(true, 9, 1500));
  CHECK_FALSE(postponed(true, 8, 1500));
  CHECK_FALSE(postponed(true, 9, 600));
  CHECK_FALSE(postponed(false, 9, 1500));
}

TEST_CASE("pacing: the first item always fits a budget, later ones only as far as it reaches") {
  ByteBudget budget(100);
  CHECK(budget.take(60));
  CHECK_FALSE(budget.take(41));
  CHECK(budget.take(40));
  ByteBudget exceeded(100);
  CHECK(exceeded.take(1000));
  CHECK_FALSE(exceeded.take(1));
}

TEST_CASE("pacing: a rotation visits every peer once, and any 4 successive peers include both halves") {
  for (std::uint32_t count = 1; count <= 300; count++) {
    CAPTURE(count);
    const PeerRotation rotation(count);
    std::set<std::uint32_t> visited;
    for (std::uint64_t position = 1000; position < 1000 + count; position++) {
      visited.insert(rotation.at(position));
      std::set<bool> halves;
      for (std::uint64_t i = 0; i < 4; i++) halves.insert(rotation.at(position + i) < count / 2);
      if (count > 1) CHECK(halves.size() == 2);
    }
    CHECK(visited.size() == count);
    CHECK(*visited.rbegin() == count - 1);
  }
}

}  // namespace conclave
