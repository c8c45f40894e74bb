// A protocol that takes messages in runs must do what it does step by step. The exact executor takes single steps, the
// windowed one offers runs: all events must be equal.

#include "core/absorber.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <atomic>
#include <nlohmann/json.hpp>

#include "core/catalog.hpp"
#include "core/verifying_absorber.hpp"
#include "unit/runs/stage.hpp"
#include "unit/test_size.hpp"

using namespace conclave;
using namespace conclave::stage;

namespace {

std::atomic<std::size_t> longest_run = 0;  // on whatever thread

/// Sends to all when it starts, and again whenever it has heard seven more. Only every seventh message has an effect.
template <class Base>
class Counter : public Protocol, public Base {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    constexpr std::uint32_t kRounds = 5;
    if (std::holds_alternative<Start>(input)) return out.broadcast(view.peers, parcel(40));
    if (!std::holds_alternative<Message>(input) || ++heard_ % kEach != 0) return;
    out.emit(Parcel{.label = heard_});
    if (heard_ <= kRounds * kEach) out.broadcast(view.peers, parcel(40 + heard_));
  }

  std::uint32_t tally_of(const Message& message) const override { return message.body->as<Parcel>() ? 1 : 0; }
  std::size_t absorb(std::span<const Ballot> run) override {
    const std::size_t taken = std::min<std::size_t>(run.size(), kEach - 1 - heard_ % kEach);
    heard_ += static_cast<std::uint32_t>(taken);
    std::size_t longest = longest_run;
    while (taken > longest && !longest_run.compare_exchange_weak(longest, taken)) {
    }
    return taken;
  }

 private:
  static constexpr std::uint32_t kEach = 7;
  std::uint32_t heard_ = 0;
};

/// Declares that its steps verify no signature.
class VerifyingCounter final : public Counter<VerifyingAbsorber> {
 public:
  std::uint32_t verifications(std::uint32_t) const override { return 0; }
};

const bool registered =
    ProtocolCatalog::add<Counter<Absorber>>(
        {.name = "test_counter", .family = "any", .summary = "counts messages in runs"}) &&
    ProtocolCatalog::add<VerifyingCounter>(
        {.name = "test_verifying_counter", .family = "any", .summary = "the same with signature costs"});

/// All events of a run, its metrics, and the longest run of messages that a Counter has taken.
std::pair<std::string, std::size_t> all_of(const std::string& yaml, const std::string& executor, unsigned threads) {
  const std::string told = in_child([&] {
    const Recording run = play(yaml + "executor: " + executor + "\n", {}, {}, threads);
    return fmt::format("{} {} {}|{}", run.result.fingerprint.text(), run.result.metrics.value().dump(),
                       run.events.size(), longest_run.load());
  });
  const std::size_t bar = told.rfind('|');
  return {told.substr(0, bar), std::stoul(told.substr(bar + 1))};
}

/// The same without observers, where votes may be counted ahead of their window.
std::string unobserved(const std::string& yaml, const std::string& executor) {
  return in_child([&] {
    const RunResult run = play_unobserved(yaml + "executor: " + executor + "\n", {});
    return fmt::format("{} {} {}", run.fingerprint.text(), run.metrics.value().dump(), nanoseconds(run.last_event));
  });
}

/// The longest run.
std::size_t compare(const std::string& yaml) {
  CAPTURE(yaml);
  const auto [steps, none] = all_of(yaml, "exact", 1);
  CHECK(none == 0);
  CHECK(steps.find("\"messages_delivered\":0,") == std::string::npos);
  const auto [runs, longest] = all_of(yaml, "windowed", 1);
  CHECK(runs == steps);
  CHECK(all_of(yaml, "windowed", 2).first == steps);
  CHECK(unobserved(yaml, "windowed") == unobserved(yaml, "exact"));
  return longest;
}

/// Votes that get lost, come late, twice or from liars, while replicas stop, restart and change views.
std::string draw_votes(const std::string& protocol, std::uint64_t number, bool costs) {
  Random random(Stream(number, "votes"));
  const auto pick = [&](std::initializer_list<const char*> texts) {
    return *(texts.begin() + random.below(texts.size()));
  };
  const std::uint64_t n = 4 + random.below(24);
  const std::uint64_t f = (n - 1) / 3;
  std::string yaml = fmt::format(
      "platform: {{ star: {{ hosts: {}, latency: {}, bandwidth: {} }} }}\n"
      "crypto: {{ signatures: modelled{} }}\n"
      "agents:\n"
      "  - {{ group: replica, count: {}, stack: [{}], {}, handling: {} }}\n"
      "  - {{ group: client, count: 2, stack: [consensus_client], workload: {{ requests: 12, every: 3ms }} }}\n"
      "stop_at: {}\nseed: {}\nfaults:\n",
      n + random.below(3), pick({"200us", "3ms"}), pick({"20Mbps", "1Gbps"}),
      costs ? pick({", sign: 20us, verify: 50us", ", verify: 1ns", ", verify: 400us", ""}) : "", n, protocol,
      protocol == "pbft" ? pick({"pbft: { batch: 2, checkpoint: 4, window: 8, view_timeout: 30ms }",
                                 "pbft: { batch: 2, checkpoint: 4, window: 8, view_timeout: 300ms, commits: macs }"})
      : protocol == "simplex"
          ? pick({"simplex: { batch: 2, timeout: 30ms }", "simplex: { batch: 3, timeout: 300ms, certificates: list }"})
          : pick({"tendermint: { batch: 2, timeout: 30ms, timeout_step: 10ms, gossip: 20ms }",
                  "tendermint: { batch: 3, timeout: 300ms, gossip: 100ms }"}),
      costs ? pick({"0s", "2us", "100us"}) : "0s", pick({"3s", "3s", "21234us"}), number);
  const bool lossless = costs && random.below(3) == 0;
  if (!lossless) yaml += fmt::format("  - {{ link: jitter, mean: {}, probability: 80% }}\n", pick({"100us", "5ms"}));
  if (!lossless && random.below(2) == 0) yaml += "  - { link: loss, probability: 3%, until: 100ms }\n";
  if (!lossless && random.below(3) == 0) yaml += "  - { link: duplicate, probability: 10% }\n";
  const std::string liar = fmt::format("replica[{}]", random.below(n));
  if (f > 0 && random.below(4) > 0)
    yaml += fmt::format("  - {{ behaviour: {}, agents: \"{}\" }}\n",
                        pick({"equivocate", "two_faced", "twins", "replay", "forge_signature", "corrupt_bytes",
                              "silent, from: 8ms, until: 90ms", "crash_recover, at: 5ms, until: 40ms",
                              "crash_recover, at: 5ms, until: 40ms, state: lost"}),
                        liar);
  if (yaml.ends_with("faults:\n")) yaml += "  []\n";
  if (random.below(4) == 0) yaml += "outages: [ { host: host-1, at: 10ms, until: 70ms } ]\n";
  return yaml;
}

}  // namespace

TEST_CASE("taking messages in runs changes nothing") {
  const std::string star = "platform: { star: { hosts: 40, latency: 200us, bandwidth: 1Gbps } }\n";
  const std::string agents = "agents: [ { group: counter, count: 40, stack: [test_counter] } ]\n";
  CHECK(compare(star + agents) == 6);  // as many as it ever takes
  CHECK(compare(star + agents + "faults: [ { link: jitter, mean: 90us }, { link: loss, probability: 5% } ]\n") == 6);
  CHECK(compare(star + agents + "outages: [ { host: host-1, at: 1ms, until: 2ms } ]\n") == 6);
  CHECK(compare(star + "agents: [ { group: counter, count: 40, stack: [test_counter], handling: 2us } ]\n") == 6);
}

TEST_CASE("votes of different sizes stay in batches if their bytes take time") {
  const std::string yaml =
      "platform: { star: { hosts: 40, latency: 200us, bandwidth: 1Gbps } }\n"
      "agents: [ { group: counter, count: 40, stack: [test_counter], handling_per_mb: 70ms } ]\n";
  CHECK(compare(yaml) == 6);
  CHECK(compare(yaml + "faults: [ { link: jitter, mean: 300us } ]\n") == 6);
  compare(yaml + "network: { transport: tcp }\n");
}

TEST_CASE("with signature costs only a protocol that declares its verifications gets batches") {
  const std::string costs = "platform: { star: { hosts: 40, latency: 200us } }\ncrypto: { verify: 50us }\n";
  CHECK(compare(costs + "agents: [ { group: a, count: 40, stack: [test_counter], handling: 30us } ]\n") == 0);
  CHECK(compare(costs + "agents: [ { group: a, count: 40, stack: [test_verifying_counter], handling: 30us } ]\n") > 1);
}

TEST_CASE("replicas that take votes in runs do what they do step by step") {
  for (const char* protocol : {"pbft", "tendermint", "simplex"})
    for (std::uint64_t number = 0; number < test_size(3, 30); number++) compare(draw_votes(protocol, number, false));
}

TEST_CASE("replicas with processing costs that take votes in batches do what they do step by step") {
  for (const char* protocol : {"pbft", "tendermint", "simplex"})
    for (std::uint64_t number = 0; number < test_size(3, 30); number++) compare(draw_votes(protocol, number, true));
}
