// TCP's direct path is an optimisation: random traffic has the same events and metrics with and without it.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>

#include "unit/runs/stage.hpp"

namespace conclave::stage {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kTcpAgents = 7;

template <class Item, std::size_t kCount>
Item one_of(Random& random, const std::array<Item, kCount>& items) {
  return items[random.below(kCount)];
}

/// Round numbers make many events fall on one instant.
std::string tcp_scenario(std::uint64_t seed, std::string_view platform = {}) {
  using Texts = std::array<std::string_view, 6>;
  constexpr Texts kPlatforms{
      "star: { hosts: 7, latency: 1ms, bandwidth: 8Mbps }",
      "star: { hosts: 7, latency: 10ms, bandwidth: 80Mbps, spread: 3ms }",
      "star: { hosts: 7, latency: 2ms, upload: 8Mbps, download: 16Mbps }",
      "star: { hosts: 7, latency: 2ms, upload: 80Mbps, download: 8Mbps }",
      "star: { hosts: 5, latency: 1ms, bandwidth: 8Mbps }",
      "regions: { names: [a, b], round_trips: [[4ms, 20ms], [20ms, 4ms]], hosts: 4, bandwidth: 8Mbps }"};
  constexpr Texts kOptions{"",
                           ", idle_restart: false",
                           ", initial_window: 3",
                           ", initial_window: 40",
                           ", receive_buffer: 8kB",
                           ", send_buffer: 20kB, hystart: true"};
  constexpr std::array<std::string_view, 5> kHandlings{"0s", "0s", "100us", "1ms", "4ms"};
  return fmt::format(
      "seed: {}\nplatform: {{ {} }}\nnetwork: {{ transport: tcp{} }}\nstop_at: 100s\n"
      "agents: [{{ group: g, count: {}, stack: [test_actor], handling: {} }}]\n",
      seed, platform.empty() ? kPlatforms[seed % 6] : platform, kOptions[seed / 6 % 6], kTcpAgents,
      kHandlings[seed % 5]);
}

void send_at_random(const View& view, Outbox& out) {
  constexpr std::array<std::uint32_t, 12> kSizes{48, 48, 48, 48, 48, 198, 198, 448, 948, 1448, 2896, 5000};
  Random& random = view.random;
  const AgentId peer = agent(random.below(kTcpAgents));
  // The label brings the view's answers into the fingerprint.
  const auto label = static_cast<std::uint32_t>(view.queued_bytes(peer) + 3 * view.unsent_bytes(peer) +
                                                static_cast<std::uint64_t>(view.backlog_to(peer).count()));
  const RecordPtr body = parcel(random.below(60) == 0 ? 60'000 : one_of(random, kSizes), label);
  switch (random.below(5)) {
    case 0: return out.broadcast(view.peers, body);
    case 1: return out.broadcast({agent(2), 3}, body);
    case 2: return out.multicast({agent(0), agent(1 + random.below(4)), agent(6)}, body);
    default: return out.send(peer, body);
  }
}

/// Agents send bursts and answer messages, with pauses around the round trip and the retransmission timeout.
void chatter(const View& view, const Input& input, Outbox& out) {
  constexpr std::array<Duration, 8> kPauses{0ms, 1ms, 2ms, 4ms, 20ms, 50ms, 100ms, 250ms};
  if (view.now > Time(2s)) return;
  if (std::holds_alternative<Message>(input)) {
    if (view.random.below(8) == 0) send_at_random(view, out);
    return;
  }
  for (std::uint64_t left = view.random.below(10) == 0 ? 14 : 1; left > 0; left--) send_at_random(view, out);
  out.set_timer({}, one_of(view.random, kPauses));
}

std::string tcp_result(const std::string& yaml, unsigned threads = 1) {
  return in_child([&] {
    const RunResult result = play_unobserved(yaml, chatter, threads);
    return fmt::format("{} {}", result.fingerprint.low, result.metrics.value().dump());
  });
}

/// `faults` are entries of a list, each followed by a comma.
void compare_tcp_paths(const std::string& scenario, std::string_view faults, unsigned threads) {
  // A link fault that counts messages makes all of them use their connections, even if it never acts.
  const std::string expected = tcp_result(fmt::format(
      "{}faults: [{} {{ link: loss, from: 99s, when: {{ nth: 1 }} }}]\nexecutor: exact\n", scenario, faults));
  const std::string yaml = fmt::format("{}faults: [{}]\n", scenario, faults);
  CAPTURE(yaml);
  REQUIRE(expected.find("for_buffers") != std::string::npos);
  REQUIRE(tcp_result(yaml + "executor: exact\n") == expected);
  REQUIRE(tcp_result(yaml + "executor: windowed\n", threads) == expected);
}

TEST_CASE("thin messages that bypass their TCP connections change no result") {
  for (std::uint64_t seed = 0; seed < 72; seed++) compare_tcp_paths(tcp_scenario(seed), "", seed % 2 == 0 ? 1 : 3);
}

TEST_CASE("thin messages that cross core links without their TCP connections change no result") {
  constexpr std::array<std::string_view, 2> kPlatforms{
      "regions: { names: [a, b], round_trips: [[4ms, 20ms], [20ms, 4ms]], hosts: 4, bandwidth: 8Mbps, "
      "core_bandwidth: 16Mbps }",
      "cluster: { racks: 2, hosts: 4 }"};
  for (std::uint64_t seed = 0; seed < 36; seed += 3)
    compare_tcp_paths(tcp_scenario(seed, kPlatforms[seed % 2]), "", seed % 4 < 2 ? 1 : 3);
}

TEST_CASE("thin messages that link faults spare bypass their TCP connections, and change no result") {
  constexpr std::array<std::string_view, 7> kFaults{
      "{ link: loss, probability: 1% },",
      "{ link: loss, probability: 30%, agents: 'g[3]', from: 300ms, until: 600ms },",
      "{ link: slow, by: 5ms, probability: 10% },",
      "{ link: jitter, mean: 3ms, from: 100ms, until: 400ms }, { link: loss, probability: 5%, from: 1s },",
      "{ link: partition, between: ['g[0..1]', 'g[2..6]'], from: 200ms, until: 700ms },",
      "{ link: duplicate, probability: 20% }, { link: reorder, probability: 5%, spread: 4ms },",
      "{ link: bandwidth, limit: 1Mbps, agents: 'g[5]', from: 100ms, until: 500ms },"};
  for (std::uint64_t seed = 0; seed < 42; seed++)
    compare_tcp_paths(tcp_scenario(seed), kFaults[seed % 7], seed % 2 == 0 ? 1 : 3);
}

TEST_CASE("thin messages that bypass their TCP connections until a limit or an outage change no result") {
  for (std::uint64_t seed = 0; seed < 60; seed++) {
    // The times vary, so that some disturbances find copies in flight, and others find them in a receiver's queue.
    const std::uint64_t begins_us = 3000 + seed * seed * 137;
    const std::string limit =
        fmt::format("{{ link: bandwidth, limit: 1Mbps, agents: 'g[{}]', from: {}us, until: 1s }},",
                    seed % 4 == 0 ? "0..6" : "3", begins_us);
    const std::string outage = fmt::format("outages: [{{ host: host-3, at: {}us, until: {}us }}]\n", begins_us,
                                           begins_us + (seed % 4 == 1 ? 500 : 200'000));
    const bool has_outage = seed % 2 == 1;
    const std::string loss = seed % 3 == 0 ? "{ link: loss, probability: 1% }," : "";
    const std::string scenario = tcp_scenario(seed, seed % 8 < 4 ? "star: { hosts: 7, latency: 1ms, bandwidth: 8Mbps }"
                                                                 : "star: { hosts: 7, latency: 2ms, upload: 80Mbps, "
                                                                   "download: 2Mbps }");
    compare_tcp_paths(has_outage ? scenario + outage : scenario, has_outage ? loss : limit + loss,
                      seed % 7 < 4 ? 1 : 3);
  }
}

}  // namespace
}  // namespace conclave::stage
