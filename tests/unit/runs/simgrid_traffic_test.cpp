// The same random traffic twice: as messages of ours, and as transfers of SimGrid's own actors, which share links
// equally instead of in turns. docs/validation/network.md has the figures that these tests print.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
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

/// Agent i is on host i, as the actors are.
std::string scenario(const std::string& platform, std::uint32_t hosts) {
  return fmt::format(
      "platform: {}\nplacement: packed\nnetwork: {{ header: 0B }}\n"
      "agents: [ {{ group: actor, count: {}, stack: [test_actor] }} ]\n",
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

struct LinkJob {
  double begins = 0;
  double takes = 0;  ///< s on the idle link
  std::size_t line = 0;
};

/// When each job is done on a link that gives equal shares to all lines with a job. A line's jobs are served in order.
std::vector<double> in_equal_shares(const std::vector<LinkJob>& jobs) {
  std::vector<double> done(jobs.size());
  std::map<std::size_t, std::deque<std::size_t>> lines;
  std::multimap<double, std::size_t> served;  // by what the link has given to each line so far, when the job is done
  double now = 0, given = 0;
  for (std::size_t next = 0; next < jobs.size() || !served.empty();) {
    const double until = next < jobs.size() ? jobs[next].begins : 1e300;
    const auto count = static_cast<double>(served.size());
    if (!served.empty() && now + (served.begin()->first - given) * count <= until) {
      const auto [needed, job] = *served.begin();
      served.erase(served.begin());
      now += (needed - given) * count;
      given = needed;
      done[job] = now;

      std::deque<std::size_t>& line = lines[jobs[job].line];
      line.pop_front();
      if (!line.empty()) served.emplace(given + jobs[line.front()].takes, line.front());
      continue;
    }

    if (!served.empty()) given += (until - now) / count;
    now = until;
    std::deque<std::size_t>& line = lines[jobs[next].line];
    if (line.empty()) served.emplace(given + jobs[next].takes, next);
    line.push_back(next);
    next++;
  }
  return done;
}

/// Agent 0 writes to 19 others at Poisson times, so that its link is busy for this share of the time.
Traffic draw_one_sender(double load) {
  constexpr double kMeanBytes = 48 * 65535.0 / 16;
  Random random(Stream(9, "sender"));
  Traffic traffic;
  double at = 0;
  for (int i = 0; i < 4000; i++) {
    const double share = (static_cast<double>(random.below(1u << 30)) + 1) / (1u << 30);
    at -= std::log(share) * kMeanBytes / 125e6 / load;
    traffic.push_back({0, 1 + static_cast<std::uint32_t>(random.below(19)), draw_size(random, 16),
                       Duration(static_cast<std::int64_t>(at * 1e9))});
  }
  return traffic;
}

}  // namespace

// A pair's messages stay in order, so the link is shared among pairs, whereas SimGrid shares it among transfers. Last
// packets are no fluid: they move single messages, but hardly the mean, and never the end of a busy period.
TEST_CASE("one sender's link is shared equally by pairs here and by transfers in SimGrid's actors") {
  constexpr double kLatency = 0.001;
  for (const double load : {0.1, 0.3, 0.6}) {
    CAPTURE(load);
    const Traffic traffic = draw_one_sender(load);
    std::vector<LinkJob> of_pairs, of_transfers;
    for (const Shipment& shipment : traffic) {
      of_pairs.push_back({seconds(shipment.at), shipment.bytes / 125e6, shipment.to});
      of_transfers.push_back({seconds(shipment.at), shipment.bytes / 125e6, of_transfers.size()});
    }
    const std::vector<double> by_pairs = in_equal_shares(of_pairs), by_transfers = in_equal_shares(of_transfers);

    const std::string yaml = scenario(kStar, 20);
    const std::vector<Duration> ours = by_messages(yaml, traffic), theirs = by_actors(yaml, traffic);
    REQUIRE(ours.size() == traffic.size());
    REQUIRE(theirs.size() == traffic.size());

    double mean_ours = 0, mean_pairs = 0, mean_transfers = 0;
    double last_ours = 0, last_pairs = 0, worst_end = 0, worst_theirs = 0;
    const auto count = static_cast<double>(traffic.size());
    for (std::size_t i = 0; i < traffic.size(); i++) {
      const double left = seconds(ours[i]) - kLatency, begins = of_pairs[i].begins;
      mean_ours += (left - begins) / count;
      mean_pairs += (by_pairs[i] - begins) / count;
      mean_transfers += (by_transfers[i] - begins) / count;
      worst_theirs = std::max(worst_theirs, std::abs(seconds(theirs[i]) - kLatency - by_transfers[i]));

      last_ours = std::max(last_ours, left);
      last_pairs = std::max(last_pairs, by_pairs[i]);
      const bool ends_busy_period = i + 1 == traffic.size() || of_pairs[i + 1].begins > last_pairs;
      if (ends_busy_period) worst_end = std::max(worst_end, std::abs(last_ours - last_pairs));
    }

    MESSAGE(fmt::format(
        "one link, load {}: {:.2f} ms as messages; in equal shares {:.2f} ms by pairs, {:.2f} ms by transfers", load,
        mean_ours * 1e3, mean_pairs * 1e3, mean_transfers * 1e3));
    CHECK(mean_ours == doctest::Approx(mean_pairs).epsilon(0.02).scale(0));
    CHECK(worst_end < 2e-6);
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
    CHECK(found.mean_messages == doctest::Approx(found.mean_actors).epsilon(0.1).scale(0));
  }
}
