// Rows of consensus protocols: one decision, from the request to the last reply, under the checkers of safety.
// Only the listed checkers run, so that the rows and their guards measure the protocols and not their promises.

#include <fmt/format.h>

#include <array>
#include <utility>

#include "core/crypto.hpp"
#include "performance/bench/bench.hpp"
#include "performance/bench/play.hpp"

namespace conclave::bench {

namespace {

Played play_decision(std::uint32_t replicas, const char* signatures) {
  return play(
      fmt::format("platform: {{ star: {{ hosts: {}, latency: 500us, spread: 100ns }} }}\n"
                  "crypto: {{ signatures: {} }}\n"
                  "agents:\n"
                  "  - {{ group: replica, count: {}, stack: [pbft] }}\n"
                  "  - {{ group: client, count: 1, stack: [consensus_client], workload: {{ requests: 1 }},\n"
                  "      consensus_client: {{ retry: 10s }} }}\n"
                  "promised_checks: false\n"
                  "checks: [agreement, validity, integrity, progress]\n",
                  replicas + 1, signatures, replicas));
}

Case decision(std::string name, std::uint32_t replicas, const char* signatures) {
  return {std::move(name), [=] { return Measurement{play_decision(replicas, signatures).loop_seconds, 1}; }};
}

/// The keys, and a signature for each distinct message: request, pre-prepare, prepares, commits and replies.
Measurement sign_alone(std::uint32_t replicas) {
  const std::uint32_t messages = 1 + 1 + (replicas - 1) + replicas + replicas;
  const std::string text(80, 'x');  // as long as a vote
  const KeyRing ring(SignatureScheme::ed25519, 1, replicas);
  const Stopwatch loop;
  for (std::uint32_t i = 0; i < messages; i++) Signer(ring, agent(i % replicas)).sign(text);
  return {loop.seconds(), 1};
}

Row modelled(std::uint32_t replicas, double limit_ms) {
  return {.title = fmt::format("one PBFT decision, n = {}, crypto modelled", replicas),
          .counts = "decisions",
          .cases = {decision("conclave", replicas, "modelled")},
          .targets = {within_milliseconds(limit_ms)}};
}

/// A protocol and what its decision needs around it.
struct Contender {
  std::string name;   ///< as people write it
  std::string group;  ///< the rest of the replicas' entry
  std::string clients =
      "  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 },\n"
      "      consensus_client: { ask: all, retry: 10s } }\n";
  std::string checks = "[agreement, validity, integrity, progress]";
  double of_pbft = 0;  ///< how much of PBFT's time a decision of 1 000 replicas may take; 0 if they are not compared
};

Measurement decide(const Contender& contender, std::uint32_t replicas) {
  const Played played =
      play(fmt::format("platform: {{ star: {{ hosts: {}, latency: 500us, spread: 100ns }} }}\n"
                       "crypto: {{ signatures: modelled }}\n"
                       "agents:\n"
                       "  - {{ group: replica, count: {}, {} }}\n"
                       "{}"
                       "promised_checks: false\n"
                       "checks: {}\n",
                       replicas + 1, replicas, contender.group, contender.clients, contender.checks));
  return {played.loop_seconds, 1};
}

/// Instead of a limit: the row has no goal, and only guards its instructions.
constexpr double kGuarded = 0;

Row one_decision(const Contender& contender, std::uint32_t replicas, double limit_ms) {
  Row row{.title = fmt::format("one {} decision, n = {}, crypto modelled", contender.name, replicas),
          .counts = "decisions",
          .cases = {{"conclave", [=] { return decide(contender, replicas); }}}};
  if (limit_ms == kGuarded)
    row.instructions = {InstructionGuard::Scope::event_loop, row.cases.front().run};
  else
    row.targets = {within_milliseconds(limit_ms)};
  return row;
}

/// For n = 4, 32, 128 and 1 000. Where everyone votes before everyone the limits are PBFT's.
std::vector<Row> rows_of(const Contender& contender, const std::array<double, 4>& limits_ms) {
  constexpr std::array<std::uint32_t, 4> kReplicas{4, 32, 128, 1000};
  std::vector<Row> rows;
  for (std::size_t i = 0; i < kReplicas.size(); i++)
    rows.push_back(one_decision(contender, kReplicas[i], limits_ms[i]));
  if (contender.of_pbft != 0) {
    rows.back().cases.push_back(decision("PBFT", kReplicas.back(), "modelled"));
    rows.back().targets.push_back(times_the_time(1, contender.of_pbft));
    rows.back().repeats = 15;
  }
  return rows;
}

/// Several agents a host, so windows are as short as the loopback, and a broadcast is under way for thousands of them.
Row around_the_world(const Contender& contender, double limit) {
  const auto by = [&](const char* executor) {
    const std::string yaml = fmt::format(
        "platform: {{ regions: {{ names: [a, b, c], hosts: 70,\n"
        "  round_trips: [[2ms, 70ms, 200ms], [70ms, 3ms, 150ms], [200ms, 150ms, 4ms]] }} }}\n"
        "crypto: {{ signatures: modelled }}\n"
        "agents:\n"
        "  - {{ group: replica, count: 1000, {} }}\n"
        "{}"
        "promised_checks: false\n"
        "checks: {}\n"
        "executor: {}\n",
        contender.group, contender.clients, contender.checks, executor);
    return [yaml] { return play(yaml).messages(); };
  };
  return {.title = fmt::format("one {} decision, n = 1000 on 210 hosts in three regions", contender.name),
          .counts = "messages",
          .cases = {{"conclave", by("automatic")}, {"the exact executor", by("exact")}},
          .targets = {times_the_time(1, limit)}};
}

Row ed25519(std::uint32_t replicas) {
  const auto beyond_modelled = [](const Medians& medians) {
    return (medians[0].seconds - medians[1].seconds) / medians[2].seconds;
  };
  return {.title = fmt::format("one PBFT decision, n = {}, Ed25519 less modelled", replicas),
          .counts = "decisions",
          .cases = {decision("conclave", replicas, "ed25519"),
                    decision("crypto modelled", replicas, "modelled"),
                    {"its signatures alone", [=] { return sign_alone(replicas); }}},
          .targets = {
              {.against = 2, .sense = Target::Sense::at_most, .limit = 1.5, .unit = "×", .figure = beyond_modelled}}};
}

}  // namespace

std::vector<Row> consensus_rows() {
  std::vector<Row> rows{modelled(4, kNoAim), modelled(32, kNoAim), modelled(128, kNoAim), modelled(1000, 200)};
  constexpr std::array kAllToAll{kNoAim, kNoAim, kNoAim, 200.0};
  const Contender hotstuff{.name = "HotStuff", .group = "stack: [hotstuff]", .of_pbft = 0.22};
  const Contender tendermint{.name = "Tendermint", .group = "stack: [tendermint]", .of_pbft = 1.3};
  const Contender simplex{.name = "Simplex", .group = "stack: [simplex]"};  // forwarding doubles its messages
  // Patience so long that nothing but an election and one request happens.
  const Contender raft{"Raft",
                       "stack: [raft], raft: { election_timeout: 40min, election_spread: 10min, heartbeat: 30min }",
                       "  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 },\n"
                       "      consensus_client: { retry: 2h } }\n",
                       "[agreement, validity, integrity]", kNoAim};
  const Contender bracha{"Bracha", "stack: [bracha], bracha: { origins: 1 }, workload: { requests: 1 }", "",
                         "[reliable_broadcast]"};
  const std::vector<std::pair<Contender, std::array<double, 4>>> contenders{
      {hotstuff, {kGuarded, kGuarded, kGuarded, kGuarded}},
      {tendermint, kAllToAll},
      {simplex, {kNoAim, kNoAim, kNoAim, 400.0}},
      {raft, {kNoAim, kNoAim, kNoAim, kNoAim}},
      {bracha, kAllToAll}};
  for (const auto& [contender, limits] : contenders)
    for (Row& row : rows_of(contender, limits)) rows.push_back(std::move(row));
  rows.push_back(around_the_world({.name = "PBFT", .group = "stack: [pbft]"}, 1));
  rows.push_back(around_the_world(hotstuff, 1.6));
  for (Row& row : rows)
    for (Target& target : row.targets) target.guard = row.title.starts_with("one HotStuff");
  for (const std::uint32_t replicas : {32u, 128u, 1000u}) rows.push_back(ed25519(replicas));
  return rows;
}

}  // namespace conclave::bench
