// Messages and SimGrid's flows on one link: together they get what it has.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "core/random.hpp"
#include "unit/runs/stage.hpp"

using namespace conclave;
using namespace conclave::stage;
using namespace std::chrono_literals;

namespace {

constexpr double kBytesPerSecond = 125e6;

/// Hosts on links of 1 Gbit/s, 1 ms apart; what is larger than 1 MB travels as a flow.
std::string star(std::uint32_t hosts) {
  return fmt::format(
      "platform: {{ star: {{ hosts: {}, latency: 500us, bandwidth: 1Gbps }} }}\n"
      "network: {{ header: 0B, flow_above: 1MB }}\nagents: [ {{ group: actor, count: {}, stack: [test_actor] }} ]\n",
      hosts, hosts);
}

/// When each shipment has arrived.
std::vector<Duration> arrivals(const std::string& yaml, const Traffic& traffic) {
  std::istringstream told(in_child([&] {
    std::map<std::uint32_t, std::vector<std::size_t>> by_sender;
    for (std::size_t i = 0; i < traffic.size(); i++) by_sender[traffic[i].from].push_back(i);
    std::string times;
    const Recording run = play(yaml, [&](const View& view, const Input& input, Outbox& out) {
      if (std::holds_alternative<Start>(input)) {
        for (const std::size_t i : by_sender[index(view.self)]) out.set_timer({.id = i}, traffic[i].at);
      } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
        const Shipment& shipment = traffic[fired->key.id];
        out.send(AgentId{shipment.to}, parcel(shipment.bytes, static_cast<std::uint32_t>(fired->key.id)));
      } else if (const auto* message = std::get_if<Message>(&input)) {
        times += fmt::format("{} {} ", message->body->as<Parcel>()->label, nanoseconds(view.now));
      }
    });
    CHECK(run.result.advisories.warnings.empty());
    return times;
  }));
  std::vector<Duration> arrived(traffic.size());
  std::size_t count = 0;
  for (std::int64_t label, ns; told >> label >> ns; count++) arrived[static_cast<std::size_t>(label)] = Duration(ns);
  CHECK(count == traffic.size());
  return arrived;
}

/// Messages of this size that take half of a link of 1 Gbit/s for so long.
void add_half_a_link(std::uint32_t from, std::uint32_t to, std::uint32_t bytes, Duration length, Traffic& traffic) {
  const Duration every(static_cast<std::int64_t>(2e9 * bytes / kBytesPerSecond));
  for (Duration at{}; at < length; at += every) traffic.push_back({from, to, bytes, at});
}

}  // namespace

TEST_CASE("a flow takes twice as long where messages take half of its sender's or its receiver's link") {
  for (const auto& ends : {std::pair(0u, 2u), std::pair(2u, 1u)})
    for (const std::uint32_t bytes : {1'000u, 30'000u, 1'000'000u}) {
      const std::uint32_t from = ends.first, to = ends.second;  // Clang 14 cannot capture a structured binding
      CAPTURE(from);
      CAPTURE(bytes);
      Traffic traffic{{0, 1, 125'000'000, {}}};
      add_half_a_link(from, to, bytes, 3s, traffic);
      CHECK(seconds(arrivals(star(3), traffic)[0]) == doctest::Approx(2.001).scale(0).epsilon(0.01));
    }
}

TEST_CASE("a flow takes twice as long where messages of others take half of a trunk") {
  const std::string racks =
      "platform: { cluster: { racks: 2, hosts: 3, latency: 500us, bandwidth: 10Gbps, uplink_bandwidth: 1Gbps } }\n"
      "placement: packed\n"
      "network: { header: 0B, flow_above: 1MB }\nagents: [ { group: actor, count: 6, stack: [test_actor] } ]\n";
  Traffic traffic{{0, 3, 125'000'000, {}}};
  add_half_a_link(1, 4, 10'000, 3s, traffic);
  CHECK(seconds(arrivals(racks, traffic)[0]) == doctest::Approx(2.002).scale(0).epsilon(0.01));
}

TEST_CASE("messages take nothing from a flow that a slower link holds up") {
  Traffic traffic{{0, 1, 125'000'000, {}}};
  add_half_a_link(0, 2, 10'000, 3s, traffic);
  const std::string yaml = star(3) + "faults: [ { link: bandwidth, limit: 400Mbps, agents: \"actor[1]\" } ]\n";
  CHECK(seconds(arrivals(yaml, traffic)[0]) == doctest::Approx(2.501).scale(0).epsilon(0.001));
}

namespace {

/// What a link has carried by a time, of whatever came when, if it is never idle while there is something to carry.
double carried_by(double time, const Traffic& traffic) {
  double carried = 0, free = 0;
  for (const Shipment& shipment : traffic) {
    const double begins = std::max(free, seconds(shipment.at));
    free = begins + shipment.bytes / kBytesPerSecond;
    carried += std::clamp((time - begins) * kBytesPerSecond, 0.0, static_cast<double>(shipment.bytes));
  }
  return carried;
}

/// Messages and flows at random times over the link of agent 0, which they need for `load` of the time.
Traffic draw_mixed(std::uint64_t seed, double load, bool inwards) {
  Random random(Stream(seed, "mixed"));
  Traffic traffic;
  double at = 0;
  for (std::uint32_t i = 0; i < 600; i++) {
    const auto bytes = static_cast<std::uint32_t>(48 + random.below(48u << random.below(19)));
    const auto other = 1 + static_cast<std::uint32_t>(random.below(199));
    traffic.push_back({inwards ? other : 0, inwards ? 0 : other, bytes, Duration(static_cast<std::int64_t>(at * 1e9))});
    at += static_cast<double>(random.below(2 * bytes)) / kBytesPerSecond / load;
  }
  return traffic;
}

}  // namespace

TEST_CASE("messages and flows together never have more than a link nor less") {
  constexpr double kLatency = 0.001;
  constexpr double kSlack = 12.6e6 / 32;  // of the largest flow: what has come unforeseen just before it ends
  for (const bool inwards : {false, true}) {
    for (std::uint64_t seed = 0; seed < 8; seed++) {
      CAPTURE(inwards);
      CAPTURE(seed);
      const Traffic traffic = draw_mixed(seed, seed % 2 == 0 ? 0.5 : 1.5, inwards);
      const std::vector<Duration> times = arrivals(star(200), traffic);
      std::vector<std::pair<double, double>> through;
      double all = 0;
      for (std::size_t i = 0; i < traffic.size(); i++) {
        through.emplace_back(seconds(times[i]) - kLatency, traffic[i].bytes);
        all += traffic[i].bytes;
      }
      std::sort(through.begin(), through.end());
      double so_far = 0;
      // A flow begins to use its links when the latency is over, a message that of its sender at once.
      for (const auto& [time, bytes] : through)
        CHECK((so_far += bytes) <= carried_by(time + kLatency, traffic) + kSlack);
      CHECK(carried_by(through.back().first - 2 * kLatency, traffic) < all);
    }
  }
}
