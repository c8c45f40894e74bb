// The same random traffic twice: as messages of ours, and as transfers of SimGrid's own actors, which share links
// fairly instead of queueing. docs/validation.md has the figures that these tests print.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <simgrid/s4u.hpp>
#include <sstream>

#include "core/random.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "unit/runs/stage.hpp"

using namespace conclave;
using namespace conclave::stage;
using namespace std::chrono_literals;

namespace {

std::vector<Duration> read_times(const std::string& text) {
  std::istringstream stream(text);
  std::vector<Duration> times;
  for (std::int64_t ns; stream >> ns;) times.push_back(Duration(ns));
  return times;
}

std::string written(const std::vector<Duration>& times) {
  std::string text;
  for (const Duration time : times) text += fmt::format("{} ", time.count());
  return text;
}

std::string scenario(const std::string& platform, std::uint32_t hosts) {
  return fmt::format(
      "platform: {}\nnetwork: {{ header: 0B }}\nagents: [ {{ group: actor, count: {}, stack: [test_actor] }} ]\n",
      platform, hosts);
}

/// When each shipment has arrived, as messages.
std::vector<Duration> by_messages(const std::string& yaml, const Traffic& traffic) {
  return read_times(in_child([&] {
    std::vector<Duration> arrived(traffic.size());
    play(yaml, [&](const View& view, const Input& input, Outbox& out) {
      if (std::holds_alternative<Start>(input)) {
        for (std::size_t i = 0; i < traffic.size(); i++)
          if (traffic[i].from == index(view.self)) out.set_timer({.id = i}, traffic[i].at);
      } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
        const Shipment& shipment = traffic[fired->key.id];
        out.send(AgentId{shipment.to}, parcel(shipment.bytes, static_cast<std::uint32_t>(fired->key.id)));
      } else if (const auto* message = std::get_if<Message>(&input)) {
        arrived[message->body->as<Parcel>()->label] = view.now - kStartOfRun;
      }
    });
    return written(arrived);
  }));
}

/// The same as transfers of actors, under CM02: latency plus size over bandwidth, shared max-min fairly.
std::vector<Duration> by_actors(const std::string& yaml, const Traffic& traffic) {
  return read_times(in_child([&] {
    std::vector<std::string> arguments{"test", "--log=root.thresh:critical", "--cfg=network/model:CM02",
                                       "--cfg=network/crosstraffic:0", "--cfg=network/TCP-gamma:0"};
    std::vector<char*> argv;
    for (std::string& argument : arguments) argv.push_back(argument.data());
    argv.push_back(nullptr);
    int argc = static_cast<int>(arguments.size());
    simgrid::s4u::Engine engine(&argc, argv.data());
    const Loaded loaded = load_scenario_text("title: t\nseed: 1\nstop_at: 1h\n" + yaml, "traffic.yaml");
    build_platform(engine, loaded.scenario->platform);
    const auto hosts = sorted_hosts(engine);
    std::vector<Duration> arrived(traffic.size());
    for (std::size_t i = 0; i < traffic.size(); i++) {
      const Shipment& shipment = traffic[i];
      simgrid::s4u::Actor::create(fmt::format("shipment-{}", i), hosts[shipment.from], [&, i] {
        simgrid::s4u::this_actor::sleep_until(seconds(traffic[i].at));
        simgrid::s4u::Comm::sendto(hosts[traffic[i].from], hosts[traffic[i].to], traffic[i].bytes);
        arrived[i] = Duration(std::llround(simgrid::s4u::Engine::get_clock() * 1e9));
      });
    }
    engine.run();
    return written(arrived);
  }));
}

/// From 48 bytes to 100 MB, each power of two as likely.
std::uint32_t draw_size(Random& random, std::uint64_t doublings = 22) {
  return 48u << random.below(doublings);
}

struct Comparison {
  double mean_messages = 0;  ///< s from sending to arrival
  double mean_actors = 0;
  double equal = 0;  ///< share of shipments whose times differ by less than 1 %
  Duration last_messages{};
  Duration last_actors{};
};

Comparison compare(const std::string& yaml, const Traffic& traffic) {
  const std::vector<Duration> ours = by_messages(yaml, traffic), theirs = by_actors(yaml, traffic);
  REQUIRE(ours.size() == traffic.size());
  REQUIRE(theirs.size() == traffic.size());
  Comparison found;
  const auto count = static_cast<double>(traffic.size());
  for (std::size_t i = 0; i < traffic.size(); i++) {
    const double own = seconds(ours[i] - traffic[i].at), other = seconds(theirs[i] - traffic[i].at);
    found.mean_messages += own / count;
    found.mean_actors += other / count;
    found.equal += (std::abs(own - other) < 0.01 * other) / count;
  }
  found.last_messages = *std::max_element(ours.begin(), ours.end());
  found.last_actors = *std::max_element(theirs.begin(), theirs.end());
  return found;
}

/// Random pairs of `hosts` write at random times, so that an access link is busy for this share of the time.
Traffic draw_traffic(std::uint64_t seed, std::uint32_t hosts, double load, std::uint64_t doublings) {
  Random random(Stream(seed, "traffic"));
  Traffic traffic;
  std::uint64_t bytes = 0;
  for (int i = 0; i < 400; i++) {
    const auto from = static_cast<std::uint32_t>(random.below(hosts));
    const auto to = static_cast<std::uint32_t>((from + 1 + random.below(hosts - 1)) % hosts);
    traffic.push_back({from, to, draw_size(random, doublings), {}});
    bytes += traffic.back().bytes;
  }
  constexpr double kBytesPerSecond = 125e6;
  const double length = static_cast<double>(bytes) / kBytesPerSecond / hosts / load;
  for (Shipment& shipment : traffic)
    shipment.at = Duration(static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(length * 1e9))));
  return traffic;
}

void tell(const std::string& where, const Comparison& found) {
  MESSAGE(fmt::format("{}: mean {:.2f} ms as messages, {:.2f} ms in SimGrid's actors; {:.0f} % of them within 1 %",
                      where, found.mean_messages * 1e3, found.mean_actors * 1e3, found.equal * 100));
}

const std::string kStar = "{ star: { hosts: 20, latency: 500us, bandwidth: 1Gbps } }";

}  // namespace

TEST_CASE("what meets nobody takes as long as in SimGrid's actors whatever its size") {
  Random random(Stream(3, "alone"));
  Traffic traffic;
  for (std::int64_t i = 0; i < 60; i++) traffic.push_back({1, 2, draw_size(random), i * 1s});
  const std::string yaml = scenario(kStar, 20);
  const std::vector<Duration> ours = by_messages(yaml, traffic), theirs = by_actors(yaml, traffic);
  REQUIRE(ours.size() == 60);
  for (std::size_t i = 0; i < traffic.size(); i++) CHECK(std::chrono::abs(ours[i] - theirs[i]) <= 1us);
}

TEST_CASE("a receiver's link is done when it is in SimGrid's actors whatever comes through it") {
  for (std::uint64_t seed = 0; seed < 12; seed++) {
    Random random(Stream(seed, "receiver"));
    Traffic traffic;  // each sender sends once, so only the receiver's link is shared
    for (std::uint32_t from = 1; from < 20; from++)
      traffic.push_back({from, 0, draw_size(random), Duration(static_cast<std::int64_t>(random.below(500'000'000)))});
    const Comparison found = compare(scenario(kStar, 20), traffic);
    CHECK(std::chrono::abs(found.last_messages - found.last_actors) <= 10us);
  }
}

namespace {

/// When each job is done on a link that serves all of them at once in equal shares.
std::vector<double> in_equal_shares(const std::vector<double>& begins, const std::vector<double>& takes) {
  std::vector<double> done(begins.size());
  std::map<double, std::size_t> left;  // by what the link has given to each so far, when the job is done
  double now = 0, given = 0;
  for (std::size_t next = 0; next < begins.size() || !left.empty();) {
    const double until = next < begins.size() ? begins[next] : 1e300;
    const auto count = static_cast<double>(left.size());
    if (!left.empty() && now + (left.begin()->first - given) * count <= until) {
      now += (left.begin()->first - given) * count;
      given = left.begin()->first;
      done[left.begin()->second] = now;
      left.erase(left.begin());
      continue;
    }
    if (!left.empty()) given += (until - now) / count;
    now = until;
    left.emplace(given + takes[next], next);
    next++;
  }
  return done;
}

}  // namespace

// Messages take turns in pieces, which approximates the equal shares of SimGrid's transfers.
TEST_CASE("one sender's link is shared about equally as in SimGrid's actors") {
  for (const double load : {0.1, 0.3, 0.6}) {
    Random random(Stream(9, "sender"));
    Traffic traffic;
    std::vector<double> begins, takes;
    constexpr double kMeanBytes = 48 * 65535.0 / 16;
    double at = 0;
    for (int i = 0; i < 4000; i++) {
      const double share = (static_cast<double>(random.below(1u << 30)) + 1) / (1u << 30);
      at -= std::log(share) * kMeanBytes / 125e6 / load;
      traffic.push_back({0, 1 + static_cast<std::uint32_t>(random.below(19)), draw_size(random, 16),
                         Duration(static_cast<std::int64_t>(at * 1e9))});
      begins.push_back(seconds(traffic.back().at));
      takes.push_back(traffic.back().bytes / 125e6);
    }
    const std::string yaml = scenario(kStar, 20);
    const std::vector<Duration> ours = by_messages(yaml, traffic), theirs = by_actors(yaml, traffic);
    const std::vector<double> shared = in_equal_shares(begins, takes);
    REQUIRE(ours.size() == traffic.size());
    REQUIRE(theirs.size() == traffic.size());
    double worst_theirs = 0, total_ours = 0, total_shared = 0;
    for (std::size_t i = 0; i < traffic.size(); i++) {
      worst_theirs = std::max(worst_theirs, std::abs(seconds(theirs[i]) - 0.001 - shared[i]));
      total_ours += seconds(ours[i]) - 0.001 - begins[i];
      total_shared += shared[i] - begins[i];
    }
    CHECK(total_ours == doctest::Approx(total_shared).epsilon(0.25).scale(0));
    CHECK(worst_theirs < 2e-6);
  }
}

TEST_CASE("random traffic over access links compared with SimGrid's actors") {
  for (const double load : {0.1, 0.3, 0.6}) {
    const Comparison found = compare(scenario(kStar, 20), draw_traffic(5, 20, load, 16));
    tell(fmt::format("access links, load {}", load), found);
    CHECK(found.mean_messages == doctest::Approx(found.mean_actors).epsilon(0.1).scale(0));
  }
}

TEST_CASE("random traffic over a shared trunk compared with SimGrid's actors") {
  for (const char* uplink : {"20Gbps", "2Gbps"}) {
    const std::string racks = fmt::format(
        "{{ cluster: {{ racks: 2, hosts: 10, latency: 500us, bandwidth: 1Gbps, uplink_bandwidth: {} }} }}", uplink);
    const Comparison found = compare(scenario(racks, 20), draw_traffic(5, 20, 0.3, 16));
    tell(fmt::format("uplinks of {}, load 0.3", uplink), found);
    CHECK(found.mean_messages < 1.25 * found.mean_actors);
  }
}
