// Random Byzantine origins and relays of the layer `coded`, around each Byzantine consensus protocol. Until kCodedHeal,
// the network loses, duplicates and reorders messages, and honest replicas restart.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <string>
#include <vector>

#include "unit/lab/consensus_protocols.hpp"
#include "unit/lab/rehearsal.hpp"
#include "unit/test_size.hpp"
#include "words/coded/events.hpp"

namespace conclave {
namespace {

constexpr Time kCodedHeal = kStartOfRun + std::chrono::seconds(2);

struct CodedTally {
  std::uint64_t repaired = 0;
  std::uint64_t rejected = 0;
};

lab::Rehearsal::Network fragment_network(Random& choices) {
  const std::uint64_t lost = choices.below(25), doubled = choices.below(15), late_us = 1 + choices.below(40'000);
  return [=](const lab::Letter& letter, Random& random) -> std::vector<Duration> {
    if (letter.sent >= kCodedHeal) return {std::chrono::milliseconds(1)};
    std::vector<Duration> copies;
    const auto delay = [&] { return std::chrono::microseconds(100 + random.below(late_us)); };
    if (random.below(100) >= lost) copies.push_back(delay());
    if (random.below(100) < doubled) copies.push_back(delay());
    return copies;
  };
}

std::string coded_misdeed(Random& random) {
  const std::uint64_t percent = 1 + random.below(100);
  switch (random.below(10)) {
    case 0: return "withhold{kinds=[coded_relay, coded_repair]}";
    case 1: return fmt::format("omit{{kinds=[coded_dispersal], sends={}%}}", percent);
    case 2: return fmt::format("corrupt_bytes{{probability={}%}}", percent);
    case 3: return fmt::format("replay{{probability={}%, memory=50, to=anyone}}", percent);
    case 4: return fmt::format("forge_signature{{probability={}%}}", percent);
    case 5: return fmt::format("equivocate{{share={}%}}", percent);
    case 6: return "twins{split=drawn}";
    case 7: return fmt::format("two_roots{{share={}%}}", percent);
    default: return fmt::format("invalid_codeword{{probability={}%}}", percent);
  }
}

void play_coded(std::uint64_t seed, CodedTally& tally) {
  const std::vector<std::string> protocols = lab::byzantine_protocols_with_short_timers();
  constexpr std::array kVariants{"", ", buffer=2", ", relays=by_stake, fragments=8, slice=300B",
                                 ", relays=by_stake, fragments=4, merge=false"};
  Random random(Stream(seed, "coded chaos"));
  const std::string stack = fmt::format("coded{{threshold=200B{}}}, {}", kVariants[random.below(kVariants.size())],
                                        protocols[seed % protocols.size()]);
  CAPTURE(seed);
  CAPTURE(stack);
  const std::uint32_t f = random.below(4) == 0 ? 2 : 1;
  lab::Rehearsal rehearsal(seed);
  rehearsal.set_network(fragment_network(random));
  const AgentRange replicas = rehearsal.add("replica", 3 * f + 1, stack);
  const AgentRange clients = rehearsal.add("client", 2, "consensus_client{ask=all, retry=400ms}");
  const std::uint64_t first = 1 + random.below(replicas.count);
  for (std::uint32_t i = 0; i < f; i++)
    rehearsal.misbehave(replicas[(first + i) % replicas.count], coded_misdeed(random));
  rehearsal.start();
  for (Time at = kStartOfRun; at < kCodedHeal; at += std::chrono::milliseconds(400)) {
    rehearsal.run_until(at);
    for (const AgentId client : clients) rehearsal.request(client);
    const AgentId victim = replicas[random.below(replicas.count)];
    if (random.below(3) == 0 && rehearsal.roster().honest(victim)) rehearsal.restart(victim);
  }
  rehearsal.run_until(kCodedHeal + std::chrono::seconds(30));
  for (const char* checker : {"coded_consistency", "agreement", "validity", "integrity", "total_order",
                              "accountability", "progress{within=25s}"}) {
    const Verdict verdict = rehearsal.verdict(checker, kCodedHeal);
    CHECK_MESSAGE(verdict.holds, fmt::format("{}: {}", checker, verdict.detail));
  }
  for (const Event& event : rehearsal.events()) {
    if (!event.record) continue;
    const auto* delivered = event.record->as<CodedDelivered>();
    tally.repaired += delivered && delivered->repaired;
    tally.rejected += event.record->as<CodedRejected>() != nullptr;
  }
}

std::uint64_t number_from_environment(const char* name, std::uint64_t usual) {
  const char* text = std::getenv(name);
  return text ? std::strtoull(text, nullptr, 10) : usual;
}

}  // namespace

TEST_CASE("chaos: coded") {
  const std::uint64_t first = number_from_environment("CHAOS_FIRST", 1);
  const std::uint64_t count = number_from_environment("CHAOS_SEEDS", test_size(10, 100));
  CodedTally tally;
  for (std::uint64_t seed = first; seed < first + count; seed++) play_coded(seed, tally);
  MESSAGE(fmt::format("coded: {} runs from seed {} on, {} repaired deliveries, {} rejections", count, first,
                      tally.repaired, tally.rejected));
  if (count < 50) return;  // too few to tell
  CHECK(tally.repaired > 0);
  CHECK(tally.rejected > 0);
}

}  // namespace conclave
