// What a message costs in time, against closed forms and against SimGrid's own fluid model.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cmath>

#include "unit/runs/stage.hpp"

using namespace conclave;
using namespace conclave::stage;
using namespace std::chrono_literals;

namespace {

/// Two hosts 1 ms apart on links of 8 Mbit/s, which take 1 us a byte.
std::string pair(const std::string& network = "{ header: 0B }", std::uint32_t agents = 2) {
  return fmt::format(
      "platform: {{ star: {{ hosts: {}, latency: 500us, bandwidth: 8Mbps }} }}\nnetwork: {}\n"
      "agents: [ {{ group: actor, count: {}, stack: [test_actor] }} ]\n",
      agents, network, agents);
}

/// At the start agent 0 sends each agent of its group parcels of these sizes, one broadcast a size.
Act broadcasting(std::vector<std::uint32_t> sizes) {
  return [sizes = std::move(sizes)](const View& view, const Input& input, Outbox& out) {
    if (!std::holds_alternative<Start>(input) || view.self != AgentId{0}) return;
    for (const std::uint32_t size : sizes) out.broadcast(view.peers, parcel(size, size));
  };
}

std::vector<Duration> arrivals(const Recording& recording, std::uint32_t agent) {
  std::vector<Duration> times;
  for (const Event& event : recording.of(EventKind::delivered, agent)) times.push_back(event.time - kStartOfRun);
  return times;
}

}  // namespace

TEST_CASE("an idle network costs latency plus size over bandwidth") {
  const Recording run = play(pair(), broadcasting({1000}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{1ms + 1000us});
}

TEST_CASE("the header counts") {
  const Recording run = play(pair("{ header: 40B }"), broadcasting({1000}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{1ms + 1040us});
}

TEST_CASE("the sender's access link takes one message after the other") {
  const Recording run = play(pair(), broadcasting({1000, 500}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{1ms + 1000us, 1ms + 1500us});
}

TEST_CASE("copy k of a broadcast leaves k serialisation times later") {
  const Recording run = play(pair("{ header: 0B }", 5), broadcasting({1000}));
  for (std::uint32_t to = 1; to < 5; to++) CHECK(arrivals(run, to) == std::vector<Duration>{1ms + to * 1000us});
}

TEST_CASE("the receiver's access link takes one message after the other in the order of their last bits") {
  const Recording run = play(pair("{ header: 0B }", 4), [](const View& view, const Input& input, Outbox& out) {
    if (!std::holds_alternative<Start>(input) || view.self == AgentId{0}) return;
    out.send(AgentId{0}, parcel(1000 + 100 * (3 - index(view.self)), index(view.self)));
  });
  // Last bits at 2.0, 2.1 and 2.2 ms from senders 3, 2 and 1; each needs its own serialisation after the one before.
  CHECK(arrivals(run, 0) == std::vector<Duration>{2000us, 2000us + 1100us, 2000us + 1100us + 1200us});
  CHECK(run.of(EventKind::delivered, 0)[0].peer == AgentId{3});
}

TEST_CASE("a large message loses what small ones take while it comes in and no more") {
  // 9 kB from agent 1 take 9 ms; 20 B from agent 2 every 2 ms take 20 us each.
  const Recording run = play(pair("{ header: 0B }", 3), [](const View& view, const Input& input, Outbox& out) {
    if (view.self == AgentId{1} && std::holds_alternative<Start>(input)) out.send(AgentId{0}, parcel(9000, 1));
    if (view.self != AgentId{2}) return;
    if (view.now < kStartOfRun + 15ms) out.set_timer({}, 2ms);
    if (std::holds_alternative<TimerFired>(input)) out.send(AgentId{0}, parcel(20, 2));
  });
  std::vector<Duration> large, small;
  for (const Event& event : run.of(EventKind::delivered, 0))
    (event.peer == AgentId{1} ? large : small).push_back(event.time - kStartOfRun);
  REQUIRE(large.size() == 1);
  CHECK(large[0].count() == Duration(1ms + 9ms + 4 * 20us).count());

  // No small one waits.
  CHECK(small.size() >= 4);
  small.resize(4);
  CHECK(small == std::vector<Duration>{3ms + 20us, 5ms + 20us, 7ms + 20us, 9ms + 20us});
}

TEST_CASE("waiting at a receiver follows M/D/1 at a load of 0.95") {
  CHECK(seconds(mean_wait(0.95, "300s")) == doctest::Approx(950e-6).scale(0).epsilon(0.1));
}

TEST_CASE("a limit at the receiver costs what it says") {
  const Recording run = play(pair() + "faults: [ { link: bandwidth, limit: 4Mbps, agents: \"actor[1]\" } ]\n",
                             broadcasting({1000, 1000}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{1ms + 2000us, 1ms + 4000us});
}

TEST_CASE("agents that share the cores of a host wait for them") {
  const auto run_on = [](const std::string& platform) {
    return play("platform: { star: { " + platform +
                    ", latency: 500us, bandwidth: 100Tbps } }\nprocessors: shared\n"
                    "agents: [ { group: actor, count: 5, stack: [test_actor], handling: 10ms } ]\n",
                [](const View& view, const Input& input, Outbox& out) {
                  if (std::holds_alternative<Start>(input)) out.emit(Parcel{.label = index(view.self)});
                });
  };
  const auto ends = [](const Recording& run) {
    std::vector<Duration> times;
    for (std::uint32_t i = 0; i < 5; i++) times.push_back(run.of(EventKind::emitted, i).at(0).time - kStartOfRun);
    return times;
  };
  CHECK(ends(run_on("hosts: 1, cores: 2")) == std::vector<Duration>{10ms, 10ms, 20ms, 20ms, 30ms});
}

TEST_CASE("agents on a fast host are done sooner where they share its cores") {
  const Recording run = play(
      "platform: { star: { hosts: 5, speed: 4Gf } }\nprocessors: shared\n"
      "agents: [ { group: actor, count: 5, stack: [test_actor], handling: 10ms } ]\n",
      [](const View&, const Input& input, Outbox& out) {
        if (std::holds_alternative<Start>(input)) out.emit(Parcel{});
      });
  for (std::uint32_t i = 0; i < 5; i++) CHECK(run.of(EventKind::emitted, i).at(0).time == kStartOfRun + 2500us);
}

TEST_CASE("equal times are handled in the order of the senders") {
  const Recording run = play(
      "platform: { star: { hosts: 4, latency: 500us, bandwidth: 1Tbps } }\nnetwork: { header: 0B }\n"
      "agents: [ { group: actor, count: 4, stack: [test_actor] } ]\n",
      [](const View& view, const Input& input, Outbox& out) {
        if (std::holds_alternative<Start>(input) && view.self != AgentId{0}) {
          out.send(AgentId{0}, parcel(12));
        }
      });
  const std::vector<Event> delivered = run.of(EventKind::delivered, 0);
  REQUIRE(delivered.size() == 3);
  CHECK(delivered[0].time == delivered[2].time);  // 12 bytes at 1 Tbit/s take less than half a nanosecond
  for (std::uint32_t i = 0; i < 3; i++) CHECK(index(delivered[i].peer) == i + 1);
}

TEST_CASE("agents of one host are the loopback apart and need no link") {
  const Recording run = play(
      "platform: { star: { hosts: 2, latency: 500us, bandwidth: 8Mbps } }\nnetwork: { header: 0B, loopback: 30us }\n"
      "agents: [ { group: actor, count: 4, stack: [test_actor] } ]\n",
      broadcasting({1000}));
  CHECK(arrivals(run, 2) == std::vector<Duration>{30us + 100ns});  // at 10 GB/s
  CHECK(arrivals(run, 1) == std::vector<Duration>{1ms + 1000us});
  CHECK(arrivals(run, 3) == std::vector<Duration>{1ms + 2000us});
}

TEST_CASE("agents that are all on one host need no routes") {
  const Recording run = play(
      "platform: { star: { hosts: 1 } }\nnetwork: { header: 0B, loopback: 30us }\n"
      "agents: [ { group: actor, count: 2, stack: [test_actor] } ]\n",
      broadcasting({1000}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{30us + 100ns});
}

// On idle networks `message` and `flow` with CM02 must agree. SimGrid runs once per process: each size is a case of its
// own.
TEST_CASE("flow CM02 agrees with the closed form 12 bytes") {
  const Recording run = play(pair("{ model: flow, header: 0B }"), broadcasting({12}));
  REQUIRE(arrivals(run, 1).size() == 1);
  CHECK(std::chrono::abs(arrivals(run, 1)[0] - (1ms + 12us)) <= 1us);
}

TEST_CASE("flow CM02 agrees with the closed form 1 MB") {
  const Recording run = play(pair("{ model: flow, header: 0B }"), broadcasting({1'000'000}));
  REQUIRE(arrivals(run, 1).size() == 1);
  CHECK(std::chrono::abs(arrivals(run, 1)[0] - (1ms + 1s)) <= 1us);
}

TEST_CASE("flow CM02 agrees with the published fixture: 100 kB over 10 ms and 1 Mbit/s take 0.81 s") {
  const Recording run = play(
      "platform: { star: { hosts: 2, latency: 5ms, bandwidth: 1Mbps } }\n"
      "network: { model: flow, fluid: CM02, header: 0B }\n"
      "agents: [ { group: actor, count: 2, stack: [test_actor] } ]\n",
      broadcasting({100'000}));
  REQUIRE(arrivals(run, 1).size() == 1);
  CHECK(std::chrono::abs(arrivals(run, 1)[0] - 810ms) <= 1us);
}

TEST_CASE("message agrees with the same fixture to the nanosecond") {
  const Recording run = play(
      "platform: { star: { hosts: 2, latency: 5ms, bandwidth: 1Mbps } }\nnetwork: { header: 0B }\n"
      "agents: [ { group: actor, count: 2, stack: [test_actor] } ]\n",
      broadcasting({100'000}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{810ms});
}

TEST_CASE("flow LV08 is what SimGrid makes of it: latency x 13.01 bandwidth x 0.97 cross-traffic") {
  const Recording run = play(
      "platform: { star: { hosts: 2, latency: 5ms, bandwidth: 1Mbps } }\n"
      "network: { model: flow, fluid: LV08, header: 0B }\n"
      "agents: [ { group: actor, count: 2, stack: [test_actor] } ]\n",
      broadcasting({100'000}));
  REQUIRE(arrivals(run, 1).size() == 1);
  // 13.01 * 10 ms + 100 kB * 8 / (0.97 * 1 Mbit/s) with 5 % of the link left to acknowledgements of nobody: 0.996079 s
  // in SimGrid's documentation, on a platform whose two directions share one link. Split-duplex links leave it at
  // 0.954842 s.
  CHECK(std::chrono::abs(arrivals(run, 1)[0] - 954'842us) <= 10us);
}

TEST_CASE("the copies of a large broadcast share the link and end a packet apart") {
  const Recording run = play(pair("{ header: 0B }", 3), broadcasting({160'000}));
  CHECK(arrivals(run, 1) == std::vector<Duration>{1ms + 320ms - 1500us});
  CHECK(arrivals(run, 2) == std::vector<Duration>{1ms + 320ms});
}
