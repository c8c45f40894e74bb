// When more than f replicas lie and agreement breaks, what the honest ones have received names enough of them, and
// nobody else.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "unit/lab/consensus_protocols.hpp"
#include "unit/lab/rehearsal.hpp"

namespace conclave {
namespace {

using lab::Rehearsal;
using namespace std::chrono_literals;

struct Trial {
  Verdict agreement, forensics;
};

/// Replicas of which the first ones have two faces each, in a network that loses some of what goes between the honest.
Trial play(const std::string& protocol, std::uint32_t n, std::uint32_t liars, std::uint64_t seed) {
  Rehearsal rehearsal(seed);
  rehearsal.keep_messages();
  const AgentRange replicas = rehearsal.add("replica", n, protocol);
  const AgentRange clients = rehearsal.add("client", 2, "consensus_client{ask=all, retry=400ms}");
  for (std::uint32_t i = 0; i < liars; i++) rehearsal.misbehave(replicas[i], "two_faced{drawn=true}");
  rehearsal.set_network([&](const lab::Letter& letter, Random& random) -> std::vector<Duration> {
    const bool honest = rehearsal.roster().honest(letter.from) && rehearsal.roster().honest(letter.to);
    if (honest && seed % 3 == 0 && random.below(4) == 0) return {};
    return {lab::kHop + Duration(static_cast<std::int64_t>(random.below(1'000'000)))};
  });
  rehearsal.start();
  for (int i = 0; i < 5; i++)
    for (const AgentId client : clients) rehearsal.request(client);
  rehearsal.run_until(kStartOfRun + 4s);
  return {rehearsal.verdict("agreement"), rehearsal.verdict("forensics")};
}

}  // namespace

TEST_CASE("forensics: at least t + 1 of the liars are convicted when agreement breaks, and nobody honest") {
  std::vector<std::string> protocols = lab::byzantine_protocols_with_short_timers();
  protocols.emplace_back("hotstuff{timeout=50ms, timeout_max=2s, certificates=list, proposals=digests}");
  for (const std::string& protocol : protocols) {
    CAPTURE(protocol);
    int broken = 0;
    for (std::uint64_t seed = 1; seed <= 12; seed++) {
      CAPTURE(seed);
      for (const auto& [n, liars] : {std::pair(4u, 2u), std::pair(7u, 3u), std::pair(7u, 4u)}) {
        const auto verdicts = play(protocol, n, liars, seed);
        const auto& agreement = verdicts.agreement;
        const auto& forensics = verdicts.forensics;
        CHECK_MESSAGE(forensics.holds, forensics.detail);
        if (agreement.holds) continue;
        broken++;
        CHECK(std::all_of(forensics.subject.agents.begin(), forensics.subject.agents.end(),
                          [liars = liars](AgentId id) { return index(id) < liars; }));
        const bool amnesia = forensics.detail.find("amnesia") != std::string::npos;
        CHECK((amnesia || forensics.subject.agents.size() > (n - 1) / 3));
      }
    }
    CHECK(broken > 0);
  }
}

TEST_CASE("forensics: while agreement holds nobody is convicted, and where nobody decides nothing is judged") {
  const auto verdicts = play("pbft", 4, 1, 1);
  const auto& agreement = verdicts.agreement;
  const auto& forensics = verdicts.forensics;
  CHECK(agreement.holds);
  CHECK_MESSAGE(forensics.holds, forensics.detail);
  CHECK(forensics.subject.agents.empty());
  Rehearsal silent;
  silent.add("replica", 4, "pbft");
  silent.start();
  CHECK(silent.verdict("forensics").judged == 0);
}

}  // namespace conclave
