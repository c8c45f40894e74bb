// Protocols of consensus in chaos, drawn from a seed: until the network heals, messages are lost, doubled, late and out
// of order, the group is split, honest replicas restart, and f of the 3f + 1 do what an adversary can think of. Nothing
// may ever be decided twice or invented, nobody honest accused; and once the network has healed, what clients want must
// be done. `make chaos` plays thousands of seeds; what `make test` plays is a part of them.
//
// If the replicas have disks, a restart is a power failure, and now and then all of them lose power at once.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "core/quorum.hpp"
#include "unit/lab/rehearsal.hpp"
#include "unit/test_size.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::Rehearsal;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time kHeal = kStartOfRun + seconds(3);
constexpr Time kEnd = kHeal + seconds(30);

/// What happened in the runs of one protocol, so that a campaign in which nothing happened does not pass.
struct Tally {
  std::uint64_t runs = 0;
  std::uint64_t decisions = 0;
  std::uint64_t left_view = 0;  ///< runs in which a view, a round or a term was given up
  std::uint64_t accused = 0;    ///< runs in which somebody was accused
};

/// The faults of the replicas: f of them lie, f of them crash or omit messages, or all have the faults of a disk.
/// With `stake`, all but two may lie, and they hold just under a third of the stake.
enum class Faults { byzantine, crashes, disks, stake };

/// `[CHAOS_FIRST, CHAOS_FIRST + CHAOS_SEEDS)`, or a few from 1 on.
std::pair<std::uint64_t, std::uint64_t> seeds(std::uint64_t usual) {
  const char* first = std::getenv("CHAOS_FIRST");
  const char* count = std::getenv("CHAOS_SEEDS");
  return {first ? std::strtoull(first, nullptr, 10) : 1, count ? std::strtoull(count, nullptr, 10) : usual};
}

/// Who may talk to whom, drawn anew every 300 ms: all, or two sides.
bool connected(const lab::Letter& letter, Stream splits) {
  const std::uint64_t word = splits.at(static_cast<std::uint64_t>((letter.sent - kStartOfRun) / milliseconds(300)));
  if (word % 2 == 0) return true;
  const auto side = [&](AgentId id) { return word >> (8 + index(id)) & 1; };
  return side(letter.from) == side(letter.to);
}

Rehearsal::Network network(std::uint64_t seed, bool loses) {
  const Stream drawn(seed, "chaos network");
  const bool split = loses && drawn.at(0) % 2 == 0;
  const std::uint64_t lost = loses ? drawn.at(1) % 25 : 0, doubled = drawn.at(2) % 15,
                      late_us = 1 + drawn.at(3) % 40'000;
  return [=, splits = drawn.child(1)](const lab::Letter& letter, Random& random) -> std::vector<Duration> {
    if (letter.sent >= kHeal) return {milliseconds(1)};
    std::vector<Duration> copies;
    if (split && !connected(letter, splits)) return copies;
    const auto delay = [&] { return std::chrono::microseconds(100 + random.below(late_us)); };
    if (random.below(100) >= lost) copies.push_back(delay());
    if (random.below(100) < doubled) copies.push_back(delay());
    return copies;
  };
}

/// What one Byzantine replica does; `other` is another of its group.
std::string misdeed(Random& random, std::uint32_t other) {
  const auto percent = [&] { return fmt::format("{}%", 1 + random.below(100)); };
  const auto time = [&](std::uint64_t most_ms) { return fmt::format("{}ms", 1 + random.below(most_ms)); };
  constexpr std::array kForgeries{"ahead", "stale", "proof"};
  switch (random.below(20)) {
    case 0: return "silent";
    case 1: return fmt::format("omit{{sends={}, receives={}}}", percent(), percent());
    case 2: return fmt::format("delay{{by={}, spread={}}}", time(100), time(300));
    case 3: return fmt::format("replay{{probability={}, memory={}, to=anyone}}", percent(), 1 + random.below(200));
    case 4: return fmt::format("corrupt_bytes{{probability={}, bits={}}}", percent(), 1 + random.below(64));
    case 5: return fmt::format("forge_signature{{probability={}}}", percent());
    case 6: return fmt::format("equivocate{{share={}}}", percent());
    case 7: return fmt::format("equivocate{{fields=[sequence], probability={}}}", percent());
    case 8: return "twins{split=drawn}";
    case 9: return "two_faced{drawn=true}";
    case 10: return fmt::format("withhold_votes{{except=[replica[{}]]}}", other);
    case 11: return fmt::format("late_votes{{margin={}}}", time(50));
    case 12: return fmt::format("impatient{{factor={}}}", 2 + random.below(50));
    case 13:
      return fmt::format("impatient{{factor=20}}, forge_view_change{{forgery={}, views={}}}",
                         kForgeries[random.below(3)], 1 + random.below(100));
    case 14: return fmt::format("hidden_lock{{confidant=replica[{}], roles=[vote, proposal, new_view]}}", other);
    case 15: return fmt::format("starve{{victims=[replica[{}], client[1]]}}", other);
    case 16: return fmt::format("silent_views{{every={}, offset=0}}", 1 + random.below(4));
    case 17:
      return fmt::format("crash_recover{{at={}, until={}ms, state=lost}}", time(1000), 1001 + random.below(1000));
    default: return fmt::format("collude{{victims={}}}", percent());
  }
}

/// What a replica does that only stops.
std::string crash(Random& random) {
  const auto at = [&] { return fmt::format("{}ms", 1 + random.below(2000)); };
  switch (random.below(3)) {
    case 0: return fmt::format("crash{{at={}}}", at());
    case 1: return fmt::format("crash_recover{{at={}, until={}ms, state=kept}}", at(), 2001 + random.below(1000));
    default: return fmt::format("omit{{sends={}%, receives={}%}}", 1 + random.below(99), random.below(100));
  }
}

/// What happens to a replica with a disk.
std::string disk_fault(Random& random) {
  constexpr std::array kFaults{"power_failure", "process_kill", "disk_stall"};
  const char* fault = kFaults[random.below(kFaults.size())];
  const std::uint64_t at_ms = 1 + random.below(2000);
  return fmt::format("{}{{at={}ms, lasts={}ms}}", fault, at_ms, 1 + random.below(1000));
}

/// Corrupts `count` replicas, drawn from the seed. Now and then they have two minds that change sides, see make_twins.
void corrupt(Rehearsal& rehearsal, AgentRange replicas, std::uint32_t count, bool crashes_only, Random& random) {
  const std::uint64_t first = random.below(replicas.count);
  for (std::uint32_t i = 0; i < count; i++) {
    const AgentId id = replicas[(first + i) % replicas.count];
    const auto other =
        static_cast<std::uint32_t>((first + count + random.below(replicas.count - count)) % replicas.count);
    if (crashes_only) {
      rehearsal.misbehave(id, crash(random));
    } else if (random.below(5) == 0) {
      rehearsal.make_twins(id, milliseconds(50 + random.below(300)));
    } else {
      rehearsal.misbehave(id, misdeed(random, other));
    }
  }
}

/// Now and then an honest replica has no stake, or is a quorum alone.
std::vector<std::uint64_t> draw_stake(const Roster& roster, AgentRange replicas, Random& random) {
  std::vector<std::uint64_t> weights;
  std::uint64_t honest = 0, faulty = 0;
  for (const AgentId id : replicas) {
    const bool may_be_zero = roster.honest(id) && honest > 0;
    const std::uint64_t weight = (10 + random.below(90)) * (random.below(8) == 0 ? 20 : 1);
    weights.push_back(may_be_zero && random.below(8) == 0 ? 0 : weight);
    (roster.honest(id) ? honest : faulty) += weights.back();
  }
  for (std::uint32_t rank = 0; rank < replicas.count; rank++)
    if (!roster.honest(replicas[rank])) weights[rank] = weights[rank] * ((honest - 1) / 2) / faulty;
  return weights;
}

void look_at(const Rehearsal& rehearsal, Tally& tally) {
  tally.runs++;
  const auto happened = [&](auto what) {
    return std::any_of(rehearsal.events().begin(), rehearsal.events().end(), [&](const Event& event) {
      return rehearsal.roster().honest(event.agent) && what(*event.record);
    });
  };
  tally.left_view += happened([](const Record& record) { return record.as<PhaseTimedOut>() != nullptr; });
  tally.accused += happened([](const Record& record) { return record.as<Accused>() != nullptr; });
  tally.decisions += happened([](const Record& record) { return record.as<Decided>() != nullptr; });
}

void check_all(const Rehearsal& rehearsal, std::initializer_list<const char*> checkers) {
  for (const char* checker : checkers) {
    const Verdict verdict = rehearsal.verdict(checker, kHeal);
    CHECK_MESSAGE(verdict.holds, fmt::format("{}: {}", checker, verdict.detail));
    // Without an accusation `accountability` has nothing to check; play_all() counts the runs that have one.
    if (std::string_view(checker) != "accountability") CHECK_MESSAGE(verdict.judged != 0, checker);
  }
}

/// With a probability of 1/2, restarts all honest replicas at a random time within the next 250 ms.
void cut_power(Rehearsal& rehearsal, AgentRange replicas, Time now, Random& random) {
  if (random.below(2) == 0) return;
  rehearsal.run_until(now + std::chrono::microseconds(random.below(250'000)));
  for (const AgentId id : replicas)
    if (rehearsal.roster().honest(id)) rehearsal.restart(id);
}

/// `reads` continues the options of the clients. If it is not empty, their requests are spread over the time of faults.
void play(const std::string& protocol, Faults faults, std::uint64_t seed, Tally& tally, std::string_view reads) {
  CAPTURE(protocol);
  CAPTURE(seed);
  const bool crashes_only = faults != Faults::byzantine && faults != Faults::stake;
  Random random(Stream(seed, "chaos"));
  const auto f = static_cast<std::uint32_t>(1 + (random.below(4) == 0));  // n = 4 or 7; 3 or 5 where nobody lies
  Rehearsal rehearsal(seed);
  rehearsal.set_network(network(seed, true));
  const AgentRange replicas = rehearsal.add("replica", (crashes_only ? 2 : 3) * f + 1, protocol);
  const AgentRange clients = rehearsal.add(
      "client", 3, fmt::format("consensus_client{{ask=all, retry=400ms, outstanding={}{}}}", 1 + seed % 3, reads));
  const bool disks = protocol.starts_with("disk");
  if (faults == Faults::disks) {
    // The restarts below are power failures of the first replica.
    for (std::uint32_t rank = 1; rank < replicas.count; rank++) rehearsal.misbehave(replicas[rank], disk_fault(random));
  } else if (faults == Faults::stake) {
    corrupt(rehearsal, replicas, static_cast<std::uint32_t>(1 + random.below(replicas.count - 2)), false, random);
    rehearsal.set_stake(replicas, draw_stake(rehearsal.roster(), replicas, random));
  } else {
    corrupt(rehearsal, replicas, f, crashes_only, random);
  }
  rehearsal.start();
  for (const AgentId client : clients)
    for (int i = 0; i < 4; i++) rehearsal.request(client);
  for (Time at = kStartOfRun; at < kHeal; at += milliseconds(250)) {
    rehearsal.run_until(at);
    if (disks || !reads.empty())
      for (const AgentId client : clients) rehearsal.request(client);
    const AgentId victim = replicas[random.below(replicas.count)];
    if (random.below(4) == 0 && rehearsal.roster().honest(victim)) rehearsal.restart(victim);
    if (disks) cut_power(rehearsal, replicas, at, random);
  }
  rehearsal.run_until(kEnd);
  if (disks) check_all(rehearsal, {"durability"});
  if (protocol.find("simplex") != std::string::npos) check_all(rehearsal, {"nullification"});
  if (crashes_only) {
    check_all(rehearsal, {"agreement", "validity", "integrity", "total_order", "certificates{quorum=majority}",
                          "belief", "durability", "deadlock", "progress{within=25s}"});
  } else {
    check_all(rehearsal, {"agreement", "validity", "integrity", "total_order", "certificates", "accountability",
                          "belief", "deadlock", "progress{within=25s}"});
  }
  look_at(rehearsal, tally);
}

Tally play_all(const std::string& protocol, Faults faults = Faults::byzantine, std::string_view reads = {}) {
  const auto [first, count] = seeds(test_size(5, 60));
  Tally tally;
  for (std::uint64_t seed = first; seed < first + count; seed++) play(protocol, faults, seed, tally, reads);
  MESSAGE(fmt::format("{}: {} runs from seed {} on, in {} of them a view was given up, in {} somebody accused",
                      protocol, tally.runs, first, tally.left_view, tally.accused));
  CHECK(tally.decisions == tally.runs);
  if (tally.runs < 50) return tally;  // too few to tell
  CHECK(tally.left_view > tally.runs / 4);
  // With HotStuff it is one run in fifteen, so two or three in what `make test-slow` plays.
  if (faults == Faults::byzantine) CHECK(tally.accused >= std::max<std::uint64_t>(1, tally.runs / 50));
  return tally;
}

/// f + 1 of 3f + 1 with two faces each, in a network that is well: nobody can be blamed but them.
bool disagree(const std::string& protocol, std::uint32_t faulty, std::uint64_t seed) {
  Rehearsal rehearsal(seed);
  const AgentRange replicas = rehearsal.add("replica", 4, protocol);
  const AgentRange clients = rehearsal.add("client", 2, "consensus_client{ask=all, retry=400ms}");
  for (std::uint32_t i = 0; i < faulty; i++) rehearsal.misbehave(replicas[i], "two_faced{drawn=true}");
  rehearsal.start();
  for (int i = 0; i < 5; i++)
    for (const AgentId client : clients) rehearsal.request(client);
  rehearsal.run_until(kStartOfRun + seconds(5));
  return !rehearsal.verdict("agreement").holds;
}

void check_resilience_is_tight(const std::string& protocol) {
  CAPTURE(protocol);
  const auto [first, count] = seeds(10);
  std::uint64_t with_f = 0, with_more = 0;
  for (std::uint64_t seed = first; seed < first + count; seed++) {
    with_f += disagree(protocol, 1, seed);
    with_more += disagree(protocol, 2, seed);
  }
  MESSAGE(fmt::format("{}: agreement failed in {} of {} runs with f = 1 of 4, in {} with 2", protocol, with_f, count,
                      with_more));
  CHECK(with_f == 0);
  CHECK(with_more > 0);
}

constexpr const char* kPbft = "pbft{view_timeout=200ms, resend=50ms, checkpoint=4, window=8}";
constexpr const char* kHotStuff = "hotstuff{timeout=50ms, timeout_max=2s}";
constexpr const char* kTendermint = "tendermint{timeout=50ms, timeout_step=20ms, gossip=50ms}";
constexpr const char* kSimplex = "simplex{timeout=50ms, timeout_max=2s}";
constexpr const char* kMysticeti = "mysticeti{timeout=50ms, resend=50ms}";
constexpr const char* kRaftOnDisks = "disk{sync=8ms}, raft{reads=read_index, history=1}";

}  // namespace

TEST_CASE("chaos: pbft") {
  play_all(kPbft);
}

TEST_CASE("chaos: pbft with macs") {
  play_all("pbft{view_timeout=200ms, resend=50ms, checkpoint=4, window=8, commits=macs}");
}

TEST_CASE("chaos: pbft with the certificates and new views of the paper") {
  play_all("pbft{view_timeout=200ms, resend=50ms, checkpoint=4, window=8, certificates=list, new_view=full}");
}

TEST_CASE("chaos: hotstuff") {
  play_all(kHotStuff);
}

TEST_CASE("chaos: hotstuff with short proposals") {
  play_all("hotstuff{timeout=50ms, timeout_max=2s, proposals=digests, certificates=list, reign=5}");
}

TEST_CASE("chaos: hotstuff with snapshots") {
  play_all("hotstuff{timeout=50ms, timeout_max=2s, history=1}");
}

TEST_CASE("chaos: hotstuff with stake") {
  play_all("hotstuff{timeout=50ms, timeout_max=2s, history=4}", Faults::stake);
}

TEST_CASE("chaos: tendermint with stake") {
  play_all("tendermint{timeout=50ms, timeout_step=20ms, gossip=50ms, history=4}", Faults::stake);
}

TEST_CASE("chaos: tendermint with snapshots") {
  play_all("tendermint{timeout=50ms, timeout_step=20ms, gossip=50ms, history=0}");
}

TEST_CASE("chaos: raft with snapshots") {
  play_all("raft{history=1, state=5kB, batch_bytes=200B}", Faults::crashes);
}

TEST_CASE("chaos: tendermint") {
  play_all(kTendermint);
}

TEST_CASE("chaos: simplex") {
  play_all(kSimplex);
}

TEST_CASE("chaos: simplex with snapshots and lists of signatures") {
  play_all("simplex{timeout=50ms, timeout_max=2s, history=0, certificates=list}");
}

TEST_CASE("chaos: simplex with stake") {
  play_all("simplex{timeout=50ms, timeout_max=2s, history=4}", Faults::stake);
}

TEST_CASE("chaos: simplex with disks") {
  play_all("disk{sync=8ms}, simplex{timeout=50ms, timeout_max=2s, history=4}");
}

TEST_CASE("chaos: skipping absent leaders") {
  play_all("hotstuff{timeout=50ms, timeout_max=2s, skip_absent_leaders=true}");
  play_all("tendermint{timeout=50ms, timeout_step=20ms, gossip=50ms, skip_absent_leaders=true}");
  play_all("simplex{timeout=50ms, timeout_max=2s, skip_absent_leaders=true}");
}

TEST_CASE("chaos: mysticeti") {
  play_all(kMysticeti);
}

TEST_CASE("chaos: mysticeti with stake, garbage collection and snapshots") {
  play_all("mysticeti{timeout=50ms, resend=50ms, gc_depth=3, history=2, leaders_per_round=3}", Faults::stake);
}

TEST_CASE("chaos: mysticeti with disks") {
  play_all("disk{sync=8ms}, mysticeti{timeout=50ms, resend=50ms, gc_depth=5, history=4}");
}

TEST_CASE("chaos: raft") {
  play_all("raft", Faults::crashes);
}

TEST_CASE("chaos: raft with its options") {
  play_all("raft{pre_vote=true, check_quorum=true, entries_per_append=2, entries_in_flight=3}", Faults::crashes);
}

TEST_CASE("chaos: raft with ReadIndex") {
  play_all("raft{reads=read_index}", Faults::crashes, ", read_only=50%, reads=unordered");
}

TEST_CASE("chaos: raft with leases and ticks") {
  play_all("raft{reads=lease, tick=15ms, check_quorum=true}", Faults::crashes, ", read_only=50%, reads=unordered");
}

TEST_CASE("chaos: raft with disks, snapshots and reads") {
  play_all(kRaftOnDisks, Faults::crashes, ", read_only=50%, reads=unordered");
}

TEST_CASE("chaos: raft with disk faults") {
  play_all(kRaftOnDisks, Faults::disks, ", read_only=50%, reads=unordered");
}

TEST_CASE("chaos: pbft with disks") {
  play_all(fmt::format("disk{{sync=8ms}}, {}", kPbft), Faults::byzantine, ", read_only=50%");
  play_all(
      "disk{sync=8ms}, pbft{view_timeout=200ms, resend=50ms, checkpoint=2, window=4, commits=macs, "
      "certificates=list, new_view=full}");
}

TEST_CASE("chaos: hotstuff with disks") {
  play_all(fmt::format("disk{{sync=8ms}}, {}", kHotStuff));
  play_all("disk{sync=8ms}, hotstuff{timeout=50ms, timeout_max=2s, proposals=digests, history=4}");
}

TEST_CASE("chaos: tendermint with disks") {
  play_all(fmt::format("disk{{sync=8ms}}, {}", kTendermint));
  play_all("disk{sync=8ms}, tendermint{timeout=50ms, timeout_step=20ms, gossip=50ms, history=0}");
}

TEST_CASE("chaos: bracha") {
  const auto [first, count] = seeds(test_size(5, 60));
  std::uint64_t delivered = 0;
  for (std::uint64_t seed = first; seed < first + count; seed++) {
    CAPTURE(seed);
    Random random(Stream(seed, "chaos"));
    const auto f = static_cast<std::uint32_t>(1 + (random.below(4) == 0));
    Rehearsal rehearsal(seed);
    rehearsal.set_network(network(seed, false));  // reliable links, as the paper demands
    const AgentRange members = rehearsal.add("replica", 3 * f + 1, "bracha");
    rehearsal.add("client", 2, "traffic");  // idle outsiders, which some behaviours address
    corrupt(rehearsal, members, f, false, random);
    rehearsal.start();
    for (int i = 0; i < 4; i++)
      for (const AgentId member : members) rehearsal.request(member);
    rehearsal.run_until(kEnd);
    check_all(rehearsal, {"reliable_broadcast"});
    const std::uint64_t honest = 2 * f + 1;  // each of them delivers the 4 broadcasts of each
    CHECK(rehearsal.emitted<BroadcastDelivered>().size() >= 4 * honest * honest);
    delivered += rehearsal.emitted<BroadcastDelivered>().size();
  }
  MESSAGE(fmt::format("bracha: {} runs from seed {} on, {} deliveries", count, first, delivered));
}

TEST_CASE("resilience is tight: f liars break nothing, f + 1 break agreement") {
  for (const char* protocol : {kPbft, kHotStuff, kTendermint, kSimplex, kMysticeti})
    check_resilience_is_tight(protocol);
}

}  // namespace conclave
