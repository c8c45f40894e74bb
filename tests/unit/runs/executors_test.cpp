// Both executors, and any number of threads, must give one result: the same fingerprint on random traffic over every
// kind of platform, with several agents a host, outages, timers, busy agents, single messages, lists and broadcasts.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cstdio>
#include <set>

#include "unit/runs/stage.hpp"
#include "unit/test_size.hpp"

using namespace conclave;
using namespace conclave::stage;
using namespace std::chrono_literals;

namespace {

/// What an agent does when it hears something: now and then it sends, to one, to some, to all; it sets and cancels
/// timers.
void chatter(const View& view, const Input& input, Outbox& out) {
  constexpr std::uint64_t kStepsMax = 40;  // so that the chatter dies down
  if (view.random.drawn() > kStepsMax * 3) return;
  const std::uint64_t choice = view.random.below(10);
  const auto other = view.peers[view.random.below(view.peers.count)];
  const auto size = static_cast<std::uint32_t>(20 + view.random.below(4) * 300);
  if (std::holds_alternative<Start>(input) && index(view.self) % 3 == 0) return out.broadcast(view.peers, parcel(size));
  if (choice < 3) out.send(other, parcel(size, index(view.self)));
  if (choice == 3) out.broadcast(view.peers, parcel(size));
  if (choice == 4) out.broadcast({view.peers.first, view.peers.count / 2}, parcel(size));
  if (choice == 5)
    out.multicast({view.peers[0], view.peers[view.peers.count / 2], view.peers[view.peers.count - 1]}, parcel(size));
  if (choice == 6) out.set_timer({.name = 1, .id = view.random.below(3)}, Duration(view.random.below(5'000'000)));
  if (choice == 7) out.cancel_timer({.name = 1, .id = view.random.below(3)});
  if (choice == 8) out.emit(Parcel{.label = size});
}

/// Everything that a run tells: its fingerprint, its metrics, and how many events there were.
std::string all_of(const std::string& yaml, const Act& act, const std::string& executor, unsigned threads) {
  return in_child([&] {
    const Recording run = play(yaml + "executor: " + executor + "\n", act, {}, threads);
    return fmt::format("{} {} {}", run.result.fingerprint.text(), run.result.metrics.value().dump(), run.events.size());
  });
}

void compare(const std::string& yaml) {
  for (const int seed : {1, 2, 3}) {
    const std::string seeded = yaml + fmt::format("seed: {}\n", seed);
    const std::string exact = all_of(seeded, chatter, "exact", 1);
    CHECK(exact.size() > 100);
    CHECK(exact.find("\"messages_delivered\":0,") == std::string::npos);
    for (const unsigned threads : {1u, 2u, 5u}) CHECK(all_of(seeded, chatter, "windowed", threads) == exact);
  }
}

std::string agents(std::uint32_t count, const std::string& more = "") {
  return fmt::format(
      "agents: [ {{ group: actor, count: {}, stack: [test_actor]{} }} ]\nnetwork: {{ header: 0B, loopback: 40us }}\n",
      count, more);
}

}  // namespace

TEST_CASE("executors agree on a star") {
  compare("platform: { star: { hosts: 30, latency: 200us, bandwidth: 100Mbps } }\n" + agents(30));
}

TEST_CASE("executors agree where latencies tie") {
  compare("platform: { star: { hosts: 30, latency: 200us, bandwidth: 100Tbps } }\n" + agents(30));
}

TEST_CASE("executors agree with several agents a host") {
  compare("platform: { star: { hosts: 7, latency: 200us, spread: 13us, bandwidth: 50Mbps } }\n" + agents(30));
}

TEST_CASE("executors agree where a broadcast takes many windows to leave") {
  for (const int hosts : {2, 5, 24})
    compare(
        fmt::format("platform: {{ star: {{ hosts: {}, latency: 30us, spread: 9us, bandwidth: 20Mbps }} }}\n", hosts) +
        agents(24));
}

TEST_CASE("executors agree with busy agents") {
  compare("platform: { star: { hosts: 12, latency: 150us, bandwidth: 1Gbps } }\n" + agents(24, ", handling: 90us"));
}

// Broadcasts wait for many windows, between timers, requests and single messages, while their slots are in demand.
TEST_CASE("executors agree with overloaded agents") {
  const std::string star = "platform: { star: { hosts: 30, latency: 200us, bandwidth: 100Mbps } }\n";
  // With a handling time of one window or half a window, steps begin at the same instants as other occurrences.
  const std::string ties = "platform: { star: { hosts: 30, latency: 200us, bandwidth: 100Tbps } }\n";
  const std::string requests = ", workload: { requests: 20, every: 200us }";
  compare(star + agents(30, ", handling: 3ms" + requests));
  compare(ties + agents(30, ", handling: 200us" + requests));
  compare(ties + agents(30, ", handling: 400us") + "faults: [ { link: loss, probability: 20% } ]\n");
  compare(star + agents(30, ", handling: 150us") + "outages: [ { host: host-2, at: 1ms, until: 3ms } ]\n");
  compare(star + agents(30, ", handling: 150us") + "stop_at: 5300us\n");
}

TEST_CASE("executors agree across regions") {
  compare(
      "platform: { regions: { names: [a, b, c], hosts: 6, bandwidth: 20Mbps, core_bandwidth: 10Mbps,\n"
      "  round_trips: [[1ms, 20ms, 31ms], [20ms, 2ms, 47ms], [31ms, 47ms, 3ms]] } }\n" +
      agents(25));
}

TEST_CASE("executors agree through outages of hosts and links") {
  compare("platform: { cluster: { racks: 3, hosts: 4, bandwidth: 30Mbps, uplink_bandwidth: 30Mbps } }\n" + agents(18) +
          "outages:\n"
          "  - { host: rack-1-host-2, at: 2ms, until: 9ms }\n"
          "  - { host: rack-0-host-0, at: 0s, until: 3ms }\n"
          "  - { link: rack-2.uplink, at: 1ms, until: 4ms }\n"
          "  - { link: rack-0-host-1.link, at: 3ms, until: 6ms }\n");
}

// The first broadcasts leave while host-0 goes off, copy after copy, and come 100 ms late: before anyone has answered,
// so that nothing else is on its way to the same agents.
TEST_CASE("executors agree on late copies from a host that went off, with several agents a host") {
  for (const char* late : {"slow, by: 100ms", "jitter, mean: 100ms"})
    compare("platform: { star: { hosts: 4, latency: 10ms, bandwidth: 8Mbps } }\n" + agents(14) +
            "faults: [ { link: " + late + " } ]\noutages: [ { host: host-0, at: 2700us, until: 60ms } ]\n");
}

namespace {

constexpr const char* kEveryLinkRule =
    "faults:\n"
    "  - { link: loss, probability: 5% }\n"
    "  - { link: burst_loss, good: 5ms, bad: 1ms, senders: \"actor[3]\" }\n"
    "  - { link: jitter, distribution: exponential, mean: 300us }\n"
    "  - { link: slow, by: 20ms, agents: \"actor[1]\" }\n"
    "  - { link: reorder, spread: 2ms, probability: 20%, from: 3ms }\n"
    "  - { link: duplicate, copies: 2, within: 900us, probability: 15% }\n"
    "  - { link: bandwidth, limit: 2Mbps, agents: \"actor[5..6]\", from: 1ms, until: 6ms }\n"
    "  - { link: partition, between: [\"actor[0..4]\", \"actor[5..]\"], from: 4ms, until: 5ms }\n";

/// The rules above for this number of agents.
std::string every_link_rule(std::uint32_t count) {
  std::string rules = kEveryLinkRule;
  rules.replace(rules.find("5..]"), 4, fmt::format("5..{}]", count - 1));
  return rules;
}

}  // namespace

TEST_CASE("executors agree through every link rule") {
  compare("platform: { star: { hosts: 30, latency: 200us, bandwidth: 100Mbps } }\n" + agents(30) + every_link_rule(30));
}

TEST_CASE("executors agree through link rules with several agents a host") {
  compare("platform: { star: { hosts: 7, latency: 200us, spread: 13us, bandwidth: 50Mbps } }\n" +
          agents(30, ", handling: 20us") + every_link_rule(30));
}

TEST_CASE("executors agree through link rules and outages") {
  compare("platform: { cluster: { racks: 3, hosts: 4, bandwidth: 30Mbps, uplink_bandwidth: 30Mbps } }\n" + agents(18) +
          every_link_rule(18) +
          "outages:\n"
          "  - { host: rack-1-host-2, at: 2ms, until: 9ms }\n"
          "  - { link: rack-2.uplink, at: 1ms, until: 4ms }\n");
}

// Without observers a broadcast stays one object even if a rule begins or ends while its copies leave.
TEST_CASE("executors agree without observers while rules begin and end during broadcasts") {
  const std::string faults = every_link_rule(30) +
                             "  - { link: loss, probability: 30%, from: 2ms, until: 7ms }\n"
                             "  - { link: slow, by: 3ms, from: 1500us, until: 9ms }\n"
                             "  - { link: partition, agents: \"actor[2]\", from: 4500us, until: 11ms }\n";
  for (const char* platform :
       {"hosts: 30, latency: 5ms, bandwidth: 100Mbps", "hosts: 30, latency: 30us, bandwidth: 20Mbps",
        "hosts: 7, latency: 200us, spread: 13us, bandwidth: 50Mbps"}) {
    for (const char* outages : {"", "outages: [ { host: host-3, at: 2ms, until: 12345us } ]\n"}) {
      for (const char* burst : {"burst_loss, good: 5ms, bad: 1ms", "loss"}) {
        std::string yaml = fmt::format("platform: {{ star: {{ {} }} }}\n", platform) + agents(30) + faults + outages;
        const std::string_view written = "burst_loss, good: 5ms, bad: 1ms";
        yaml.replace(yaml.find(written), written.size(), burst);
        CAPTURE(yaml);
        const auto result = [&](const std::string& executor, unsigned threads) {
          return in_child([&] {
            const RunResult run = play_unobserved(yaml + "executor: " + executor + "\n", chatter, threads);
            return run.fingerprint.text() + run.metrics.value().dump();
          });
        };
        const std::string exact = result("exact", 1);
        CHECK(exact.size() > 100);
        for (const unsigned threads : {1u, 2u}) CHECK(result("windowed", threads) == exact);
      }
    }
  }
}

TEST_CASE("executors agree on a workload") {
  compare("platform: { star: { hosts: 20, latency: 200us, bandwidth: 100Mbps } }\n" +
          agents(20, ", workload: { requests: 5, every: 700us }"));
}

TEST_CASE("executors agree when the run ends inside a window") {
  compare("platform: { star: { hosts: 20, latency: 400us, bandwidth: 100Mbps } }\nstop_at: 5300us\n" + agents(20));
}

TEST_CASE("executors agree while agents misbehave in every way") {
  compare("platform: { star: { hosts: 20, latency: 200us, bandwidth: 100Mbps } }\n" + agents(20, ", handling: 5us") +
          "outages: [ { host: host-9, at: 4ms, until: 6ms } ]\n"
          "faults:\n"
          "  - { behaviour: silent, agents: \"actor[0]\", from: 2ms, until: 4ms }\n"
          "  - { behaviour: crash, agents: \"actor[1]\", at: 3ms }\n"
          "  - { behaviour: crash_recover, agents: \"actor[2]\", at: 1ms, until: 3ms, state: lost }\n"
          "  - { behaviour: crash_recover, agents: \"actor[9]\", at: 1ms, until: 5ms }\n"
          "  - { behaviour: slow, agents: \"actor[3..4]\", by: 300us, probability: 50% }\n"
          "  - { behaviour: omit, agents: \"actor[4..5]\", sends: 30%, receives: 30% }\n"
          "  - { behaviour: delay, agents: \"actor[5..6]\", by: 1ms, spread: 2ms }\n"
          "  - { behaviour: replay, agents: \"actor[6..7]\", probability: 30% }\n"
          "  - { behaviour: corrupt_bytes, agents: \"actor[7..8]\", probability: 50% }\n"
          "  - { behaviour: forge_signature, agents: \"actor[8]\" }\n"
          "  - { behaviour: equivocate, agents: \"actor[10..12]\" }\n"
          "  - { behaviour: twins, agents: \"actor[12..14]\" }\n");
}

namespace {

/// As chatter, but now and then something is a thousand times as large: it comes in while others do.
void mixed_chatter(const View& view, const Input& input, Outbox& out) {
  if (view.random.drawn() < 60 && view.random.below(9) == 0) {
    const auto size = static_cast<std::uint32_t>(48u << view.random.below(14));
    const auto other = view.peers[view.random.below(view.peers.count)];
    view.random.below(3) == 0 ? out.broadcast(view.peers, parcel(size)) : out.send(other, parcel(size));
  }
  chatter(view, input, out);
}

/// A scenario that nobody has thought of.
std::string draw_scenario(std::uint64_t number) {
  Random random(Stream(number, "scenario"));
  const auto pick = [&](std::initializer_list<const char*> texts) {
    return *(texts.begin() + random.below(texts.size()));
  };
  const char* bandwidth = pick({"8Mbps", "100Mbps", "1Gbps", "100Gbps"});
  const std::uint64_t hosts = 2 + random.below(12);
  const std::uint64_t count = 3 + random.below(20);
  std::string yaml;
  if (const std::uint64_t kind = random.below(3); kind == 0) {
    yaml = fmt::format("platform: {{ star: {{ hosts: {}, latency: {}, spread: {}, bandwidth: {} }} }}\n", hosts,
                       pick({"20us", "300us", "5ms"}), pick({"0s", "7us"}), bandwidth);
  } else if (kind == 1) {
    yaml = fmt::format(
        "platform: {{ regions: {{ names: [a, b], hosts: {}, bandwidth: {}, core_bandwidth: {},\n"
        "  round_trips: [[1ms, 20ms], [20ms, 2ms]] }} }}\n",
        hosts, bandwidth, pick({"5Mbps", "10Gbps"}));
  } else {
    yaml = fmt::format("platform: {{ cluster: {{ racks: 2, hosts: {}, bandwidth: {}, uplink_bandwidth: {} }} }}\n",
                       hosts, bandwidth, pick({"20Mbps", "40Gbps"}));
  }
  yaml += agents(static_cast<std::uint32_t>(count), pick({"", ", handling: 30us", ", workload: { requests: 4 }"}));
  yaml += "faults:\n  - { link: jitter, mean: 50us, probability: 10% }\n";
  if (random.below(2) == 0)
    yaml += fmt::format("  - {{ link: bandwidth, limit: 4Mbps, agents: \"actor[{}]\", from: 1ms, until: {}ms }}\n",
                        random.below(count), 2 + random.below(60));
  if (random.below(3) == 0) yaml += "  - { link: duplicate, probability: 10% }\n";
  return yaml + fmt::format("seed: {}\n", number);
}

void compare_drawn(std::uint64_t first) {
  constexpr std::uint64_t kDrawn = 25;
  for (std::uint64_t number = first; number < first + kDrawn; number++) {
    const std::string yaml = draw_scenario(number);
    CAPTURE(yaml);
    const std::string exact = all_of(yaml, mixed_chatter, "exact", 1);
    CHECK(exact.size() > 100);
    for (const unsigned threads : {1u, 2u}) CHECK(all_of(yaml, mixed_chatter, "windowed", threads) == exact);
  }
}

}  // namespace

TEST_CASE("executors agree on whatever is drawn: 0 to 24") {
  compare_drawn(0);
}
TEST_CASE("executors agree on whatever is drawn: 25 to 49") {
  compare_drawn(25);
}
TEST_CASE("executors agree on whatever is drawn: 50 to 74") {
  compare_drawn(50);
}
TEST_CASE("executors agree on whatever is drawn: 75 to 99") {
  compare_drawn(75);
}

namespace {

/// Limits that overlap, begin and end on unequal links, beside all else that changes how a copy lands.
std::string draw_limits(std::uint64_t number) {
  Random random(Stream(number, "limits"));
  const auto pick = [&](std::initializer_list<const char*> texts) {
    return *(texts.begin() + random.below(texts.size()));
  };
  const auto rate = [&] { return pick({"500kbps", "4Mbps", "30Mbps", "1Gbps"}); };

  constexpr std::uint32_t kAgents = 12;
  std::string yaml = fmt::format("seed: {}\nplatform: {{ cluster: {{ racks: 2, hosts: {}", number, pick({"2", "6"}));
  yaml += fmt::format(", latency: {}", pick({"100us", "2ms"}));
  for (const char* key : {"upload", "download", "uplink_bandwidth"})
    yaml += fmt::format(", {}: {}", key, random.below(2) == 0 ? rate() : "1Gbps");
  yaml += " } }\n" + agents(kAgents, pick({"", ", handling: 300us"}));
  yaml += pick({"", "", "stop_at: 70ms\n", "outages: [ { host: rack-0-host-1, at: 9ms, until: 30ms } ]\n"});

  yaml += "faults:\n";
  yaml += pick({"", "", "  - { link: jitter, mean: 2ms }\n", "  - { link: duplicate, probability: 20% }\n",
                "  - { link: loss, probability: 10% }\n"});
  for (std::uint64_t left = 1 + random.below(4); left > 0; left--) {
    const std::uint64_t first = random.below(kAgents), last = first + random.below(kAgents - first);
    const std::uint64_t from = random.below(30), until = from + (std::uint64_t{1} << random.below(12));
    yaml += fmt::format("  - {{ link: bandwidth, limit: {}, agents: \"actor[{}..{}]\", from: {}ms, until: {}ms }}\n",
                        rate(), first, last, from, until);
  }
  return yaml;
}

}  // namespace

TEST_CASE("executors agree under random limits") {
  for (std::uint64_t number = 0; number < test_size(15, 300); number++) {
    const std::string yaml = draw_limits(number);
    CAPTURE(yaml);
    const std::string exact = all_of(yaml, mixed_chatter, "exact", 1);
    CHECK(exact.find("messages_delivered") != std::string::npos);
    for (const unsigned threads : {1u, 2u, 5u}) CHECK(all_of(yaml, mixed_chatter, "windowed", threads) == exact);
  }
}

namespace {

/// Some agents tell a stretch of the others, or all, and a few of those answer in the same way.
void heralds(const View& view, const Input& input, Outbox& out) {
  if (view.random.drawn() > 30 || view.random.below(std::holds_alternative<Start>(input) ? 12 : 150) != 0) return;
  const auto first = static_cast<std::uint32_t>(view.random.below(view.peers.count));
  const auto count = static_cast<std::uint32_t>(1 + view.random.below(view.peers.count - first));
  const auto size = static_cast<std::uint32_t>(48u << view.random.below(10));
  out.broadcast(view.random.below(2) == 0 ? view.peers : AgentRange{view.peers[first], count}, parcel(size));
}

}  // namespace

TEST_CASE("executors agree on broadcasts to hundreds that are spread over many windows") {
  const std::string star = "platform: { star: { hosts: 90, latency: 100us, spread: 70us } }\n";
  const std::string regions =
      "platform: { regions: { names: [a, b, c], hosts: 30,\n"
      "  round_trips: [[1ms, 20ms, 31ms], [20ms, 2ms, 47ms], [31ms, 47ms, 3ms]] } }\n";
  int seed = 0;
  for (const std::string& world : {star, regions, star + "outages: [ { host: host-1, at: 300us, until: 9ms } ]\n",
                                   regions + "stop_at: 15555us\n"}) {
    for (const std::string& faults : {std::string(), every_link_rule(300)}) {
      const std::string yaml = world + agents(300) + faults + fmt::format("seed: {}\n", ++seed);
      CAPTURE(yaml);
      const std::string exact = all_of(yaml, heralds, "exact", 1);
      CHECK(exact.size() > 100);
      CHECK(exact.find("\"messages_delivered\":0,") == std::string::npos);
      for (const unsigned threads : {1u, 2u}) CHECK(all_of(yaml, heralds, "windowed", threads) == exact);
    }
  }
}

TEST_CASE("executors agree where each host has a link of another speed and length") {
  constexpr int kHosts = 40;
  Random random(Stream(1, "links"));
  std::string parts, routes;
  for (int i = 0; i < kHosts; i++) {
    parts += fmt::format(
        "<host id='h{0}' speed='1Gf'/><link id='l{0}' bandwidth='{1}Mbps' latency='{2}us' "
        "sharing_policy='SPLITDUPLEX'/>\n",
        i, 1 << random.below(12), 900 + random.below(200));
    routes += fmt::format("<route src='h{0}' dst='hub'><link_ctn id='l{0}' direction='UP'/></route>\n", i);
  }
  const std::string path =
      write_platform("<zone id='z' routing='Floyd'><router id='hub'/>" + parts + routes + "</zone>");
  for (const std::uint32_t count : {kHosts, 2 * kHosts}) {
    for (const int seed : {1, 2, 3}) {
      const std::string yaml = fmt::format("platform: {{ file: {} }}\nseed: {}\n", path, seed) + agents(count);
      CAPTURE(yaml);
      for (const Act& act : {Act(heralds), Act(chatter)})
        CHECK(all_of(yaml, act, "windowed", 1) == all_of(yaml, act, "exact", 1));
    }
  }
  std::remove(path.c_str());
}

TEST_CASE("executors agree with busy agents whose links carry both directions together") {
  constexpr int kHosts = 20;
  std::string parts, routes;
  for (int i = 0; i < kHosts; i++) {
    parts +=
        fmt::format("<host id='h{0}' speed='1Gf'/><link id='l{0}' bandwidth='50Mbps' latency='{1}us'/>\n", i, 500 + i);
    routes += fmt::format("<route src='h{0}' dst='hub'><link_ctn id='l{0}'/></route>\n", i);
  }
  const std::string path =
      write_platform("<zone id='z' routing='Floyd'><router id='hub'/>" + parts + routes + "</zone>");
  for (const char* handling : {", handling: 40us", ", handling: 300us"})
    compare(fmt::format("platform: {{ file: {} }}\n", path) + agents(kHosts, handling) +
            "faults: [ { link: loss, probability: 10% } ]\n");
  std::remove(path.c_str());
}

TEST_CASE("no windows are spent on waiting for a broadcast that crosses an ocean") {
  const auto announce = [](const View& view, const Input& input, Outbox& out) {
    if (std::holds_alternative<Start>(input) && index(view.self) == 0) out.broadcast(view.peers, parcel(100));
  };
  std::set<Time> windows;  // a suspended window is polled more than once
  const auto count = [&](Time begins) {
    windows.insert(begins);
    return false;
  };
  const Recording run = play(
      "platform: { regions: { names: [a, b], hosts: 2, round_trips: [[1ms, 160ms], [160ms, 1ms]] } }\n"
      "executor: windowed\n" +
          agents(8),
      announce, count);
  CHECK(run.result.metrics.messages_delivered == 7);
  CHECK(windows.size() == 4);  // the start, the shared cards, the sender's region, the other one
}

TEST_CASE("windows are refused where they cannot work") {
  const std::string star = "platform: { star: { hosts: 2 } }\nexecutor: windowed\n";
  const std::string two = "agents: [ { group: actor, count: 2, stack: [test_actor] } ]\n";
  CHECK(refusal(star + two + "network: { model: flow }\n").find("SimGrid flows") != std::string::npos);
  CHECK(refusal("platform: { star: { hosts: 2, latency: 100ns } }\nexecutor: windowed\n" + two)
            .find("smallest latency") != std::string::npos);
}
