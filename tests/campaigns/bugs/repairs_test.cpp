// What is repaired bears a liar: else a search would find other faults than the published ones. Until the network
// heals, messages are lost and late, and one replica of four does what an adversary can think of, all drawn from a
// seed.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <string>

#include "unit/lab/rehearsal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using lab::Rehearsal;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time kHeal = kStartOfRun + seconds(1);

Rehearsal::Network network(std::uint64_t seed) {
  const Stream drawn(seed, "repairs");
  const std::uint64_t lost = drawn.at(0) % 30, late_us = 1 + drawn.at(1) % 20'000;
  return [=](const lab::Letter& letter, Random& random) -> std::vector<Duration> {
    if (letter.sent >= kHeal) return {lab::kHop};
    if (random.below(100) < lost) return {};
    return {std::chrono::microseconds(100 + random.below(late_us))};
  };
}

void corrupt(Rehearsal& rehearsal, AgentId id, std::uint64_t seed) {
  constexpr std::array kMisdeeds{"silent",
                                 "delay{by=20ms, spread=100ms}",
                                 "replay{probability=30%, memory=100, to=anyone}",
                                 "equivocate{share=50%}",
                                 "omit{sends=40%, receives=40%}",
                                 "two_faced{drawn=true}"};
  const std::uint64_t drawn = Stream(seed, "misdeed").at(0) % (2 * kMisdeeds.size());
  if (drawn < kMisdeeds.size()) return rehearsal.misbehave(id, kMisdeeds[drawn]);
  rehearsal.make_twins(id, milliseconds(10 + 20 * (drawn - kMisdeeds.size())));
}

void play(const std::string& protocol, const std::string& client, std::uint64_t seed) {
  CAPTURE(seed);
  Rehearsal rehearsal(seed);
  rehearsal.set_network(network(seed));
  const AgentRange replicas = rehearsal.add("replica", 4, protocol + "{rule=repaired}");
  const AgentRange clients = rehearsal.add("client", 2, client);
  corrupt(rehearsal, replicas[seed % 4], seed);
  rehearsal.start();
  for (int i = 0; i < 3; i++)
    for (const AgentId id : clients) rehearsal.request(id);
  rehearsal.run_until(kHeal + seconds(30));
  for (const char* checker : {"agreement", "validity", "belief", "progress{within=25s}"}) {
    const Verdict verdict = rehearsal.verdict(checker, kHeal);
    CHECK_MESSAGE(verdict.holds, fmt::format("{}: {}", checker, verdict.detail));
  }
}

}  // namespace

TEST_CASE("repairs: safe and live with a liar") {
  const char* wanted = std::getenv("CHAOS_SEEDS");
  const std::uint64_t count = wanted ? std::strtoull(wanted, nullptr, 10) : 40;
  for (const std::string protocol : {"zyzzyva", "fab", "hbft", "dbft", "fast_hotstuff", "chained_hotstuff"}) {
    CAPTURE(protocol);
    const std::string client = protocol == "zyzzyva" ? "zyzzyva_client" : "consensus_client{ask=all, retry=100ms}";
    for (std::uint64_t seed = 1; seed <= count; seed++) play(protocol, client, seed);
  }
}

}  // namespace conclave
