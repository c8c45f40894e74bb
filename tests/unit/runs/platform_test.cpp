// Platforms: placement, the route table against SimGrid's own routes, and what is refused.

#include "simulator/engine/platform/platform.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cmath>
#include <cstdio>
#include <fstream>
#include <simgrid/s4u.hpp>

#include "core/random.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/platform/platform_file.hpp"
#include "simulator/engine/platform/route_table.hpp"
#include "unit/runs/stage.hpp"
#include "unit/source_dir.hpp"

using namespace conclave;
using namespace conclave::stage;
using namespace std::chrono_literals;

namespace {

/// Every pair of hosts: the table must say what SimGrid's route says.
void compare_with_simgrid(const Platform& platform, std::size_t zones_expected) {
  int argc = 1;
  std::string name = "test";
  char* argv[] = {name.data(), nullptr};
  simgrid::s4u::Engine engine(&argc, argv);
  build_platform(engine, platform);
  const auto hosts = sorted_hosts(engine);
  std::map<std::string, LinkUse> uses;
  const auto regularity =
      std::holds_alternative<PlatformFile>(platform) ? ZoneRegularity::unknown : ZoneRegularity::known;
  const RouteTable table = read_routes(hosts, std::vector<char>(hosts.size(), true), {}, uses, regularity);
  CHECK(table.zones == zones_expected);
  Duration smallest = Duration::max();
  for (std::uint32_t from = 0; from < hosts.size(); from++) {
    for (std::uint32_t to = 0; to < hosts.size(); to++) {
      if (from == to) continue;
      std::vector<simgrid::s4u::Link*> links;
      double latency = 0;
      hosts[from]->route_to(hosts[to], links, &latency);
      const Duration expected(std::llround(latency * 1e9));
      REQUIRE(std::chrono::abs(table.latency(from, to) - expected) <= 2ns);
      double slowest = 1e300;
      for (const auto* link : links) slowest = std::min(slowest, link->get_bandwidth() * 8);
      const SerialisationRate rate =
          slower(slower(table.access[from].up, table.between(from, to).rate), table.access[to].down);
      REQUIRE(rate == SerialisationRate(slowest));
      smallest = std::min(smallest, table.latency(from, to));
    }
  }
  CHECK(table.smallest_latency <= smallest);
  CHECK(table.smallest_latency > Duration::zero());
}

PlatformFile shipped(const std::string& name) {
  return {source_dir() + "/platforms/" + name};
}

/// What running two agents on a platform file says.
std::string refusal_of_platform(const std::string& body, const std::string& more = "") {
  const std::string path = write_platform(body);
  const std::string text =
      refusal("platform: { file: " + path + " }\nagents: [ { group: actor, count: 2, stack: [test_actor] } ]\n" + more);
  std::remove(path.c_str());
  return text;
}

struct RemovedAtLast {
  std::string path;
  ~RemovedAtLast() { std::remove(path.c_str()); }
};

Recording play_on_platform(const std::string& body, int agents, Act act, const std::string& more = "") {
  const std::string path = write_platform(body);
  const std::string scenario = fmt::format(
      "platform: {{ file: {} }}\nnetwork: {{ header: 0B }}\n"
      "agents: [ {{ group: actor, count: {}, stack: [test_actor] }} ]\n{}",
      path, agents, more);
  const RemovedAtLast file{path};
  return play(scenario, std::move(act));
}

const std::string kTwoHosts = R"(<zone id="z" routing="Full"><host id="a" speed="1Gf"/><host id="b" speed="1Gf"/>)";

}  // namespace

TEST_CASE("routes of lan_star.xml") {
  compare_with_simgrid(shipped("lan_star.xml"), 1);
}
TEST_CASE("routes of wan_5_regions.xml") {
  compare_with_simgrid(shipped("wan_5_regions.xml"), 5);
}
TEST_CASE("routes of wan_21_regions.xml") {
  compare_with_simgrid(shipped("wan_21_regions.xml"), 21);
}
TEST_CASE("routes of cluster_two_level.xml") {
  compare_with_simgrid(shipped("cluster_two_level.xml"), 8);
}
TEST_CASE("routes of a generated star") {
  compare_with_simgrid(StarPlatform{.hosts = 40, .spread = 700ns}, 1);
}
TEST_CASE("routes of a generated cluster") {
  compare_with_simgrid(ClusterPlatform{.racks = 4, .hosts = 6}, 4);
}
TEST_CASE("routes of generated regions") {
  compare_with_simgrid(RegionsPlatform{.names = {"a", "b", "c"},
                                       .round_trips = {{1ms, 20ms, 31ms}, {20ms, 2ms, 47ms}, {31ms, 47ms, 3ms}},
                                       .hosts = 7},
                       3);
}
TEST_CASE("routes of generated regions with unequal sizes and asymmetric access links") {
  compare_with_simgrid(RegionsPlatform{.names = {"a", "b", "c"},
                                       .round_trips = {{1ms, 20ms, 31ms}, {20ms, 2ms, 47ms}, {31ms, 47ms, 3ms}},
                                       .sizes = {5, 1, 9},
                                       .upload = Bandwidth{20'000'000},
                                       .download = Bandwidth{50'000'000}},
                       3);
}
TEST_CASE("routes that no split can express are kept whole") {
  std::string body = R"(<zone id="z" routing="Full">)";
  for (int i = 0; i < 6; i++) body += fmt::format("<host id='h{}' speed='1Gf'/>", i);
  std::string routes;
  for (int i = 0; i < 6; i++) {
    for (int j = i + 1; j < 6; j++) {
      body +=
          fmt::format("<link id='l{}-{}' bandwidth='{}Mbps' latency='{}us'/>", i, j, 10 + i * j, 100 + 17 * i * j + j);
      routes += fmt::format("<route src='h{}' dst='h{}'><link_ctn id='l{}-{}'/></route>", i, j, i, j);
    }
  }
  const std::string path = write_platform(body + routes + "</zone>");
  compare_with_simgrid(PlatformFile{path}, 6);
  std::remove(path.c_str());
}

TEST_CASE("one route that differs from its zone's is found") {
  std::string body = R"(<zone id="z" routing="Full">)";
  std::string routes;
  for (int i = 0; i < 5; i++) {
    body += fmt::format("<host id='h{0}' speed='1Gf'/><link id='l{0}' bandwidth='1Gbps' latency='1ms'/>", i);
  }
  body += "<link id='far' bandwidth='1Gbps' latency='500ms'/>";
  for (int i = 0; i < 5; i++) {
    for (int j = i + 1; j < 5; j++) {
      routes += fmt::format("<route src='h{0}' dst='h{1}'><link_ctn id='l{0}'/>{2}<link_ctn id='l{1}'/></route>", i, j,
                            i == 3 && j == 4 ? "<link_ctn id='far'/>" : "");
    }
  }
  const std::string path = write_platform(body + routes + "</zone>");
  compare_with_simgrid(PlatformFile{path}, 5);
  std::remove(path.c_str());
}

TEST_CASE("what a platform file holds for others is left out, and said") {
  const std::string text =
      "\xEF\xBB\xBF<platform>\n<!-- <config>\n state_file -->\n<config id='c'><prop id='smpi/os' value='1>0'/><prop "
      "id='network/x' value='2'></prop></config>\n<host id='state_file'\n state_file = \"lan_star.xml\" speed='1'/>\n"
      "<trace_connect kind='HOST_AVAIL'/>\n<link/></platform>\n";
  const auto keep = [](const std::string& setting) { return setting == "network/x"; };
  const std::string folder = source_dir() + "/platforms";
  const PlatformText tidied = tidy_platform(text, folder, keep, KeptProfiles::without_states);
  CHECK(tidied.text ==
        "<platform>\n\n\n<config id=\"c\"><prop id=\"network/x\" value=\"2\"/></config>\n"
        "<host id=\"state_file\" speed=\"1\"/>\n\n\n<link/></platform>");
  REQUIRE(tidied.notes.size() == 1);
  CHECK(tidied.notes[0].ends_with("left out: smpi/os"));
  CHECK(tidied.profiled.any);
  CHECK(tidy_platform(text, folder, keep, KeptProfiles::all).text.find("state_file=") != std::string::npos);
}

namespace {

/// Two hosts, 8 kB/s apart: `link` is more of their link, `more` of the file.
std::string profiled(const std::string& link, const std::string& more = "") {
  return kTwoHosts + "<link id='l' bandwidth='8kBps' latency='1ms' " + link + "/>" +
         R"(<link id="m" bandwidth="8MBps" latency="1ms"/>
      <route src="a" dst="b"><link_ctn id="l"/><link_ctn id="m"/></route></zone>)" +
         more;
}

std::string trace(const std::string& kind, const std::string& element, const std::string& events) {
  return "<trace id='t' periodicity='100'>\n" + events + "\n</trace>\n<trace_connect kind='" + kind +
         "' trace='t' element='" + element + "'/>";
}

/// A file beside the platform, as platforms name them.
struct ProfileFile {
  std::string name;
  RemovedAtLast file{(std::filesystem::temp_directory_path() / name).string()};
  ProfileFile(const std::string& events, const std::string& which = "")
      : name(fmt::format("conclave-profile-{}{}", getpid(), which)) {
    std::ofstream(file.path) << events;
  }
};

void send_at_1s_and_3s(const View& view, const Input& input, Outbox& out) {
  if (index(view.self) != 0) return;
  if (std::holds_alternative<Start>(input)) {
    out.set_timer({.id = 1}, 1s);
    out.set_timer({.id = 2}, 3s);
  }
  if (std::holds_alternative<TimerFired>(input)) out.send(AgentId{1}, parcel(800));
}

}  // namespace

TEST_CASE("a profile of bandwidth acts on messages") {
  const ProfileFile profile("2 80000\n");
  const Recording run = play_on_platform(profiled("bandwidth_file='" + profile.name + "'"), 2, send_at_1s_and_3s);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(1102ms));
  CHECK(run.of(EventKind::delivered, 1).at(1).time == Time(3012ms));
}

TEST_CASE("a profile of latency acts on messages") {
  const ProfileFile profile("2 0.5\n");
  const Recording run = play_on_platform(profiled("latency_file='" + profile.name + "'"), 2, send_at_1s_and_3s);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(1102ms));
  CHECK(run.of(EventKind::delivered, 1).at(1).time == Time(3601ms));
}

TEST_CASE("what a profile says of the very start holds from the start") {
  const ProfileFile latency("0 0.2\n2 0.5\n", "l"), bandwidth("0 80000\n", "b");
  const Recording run = play_on_platform(
      profiled("latency_file='" + latency.name + "' bandwidth_file='" + bandwidth.name + "'"), 2, send_at_1s_and_3s);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(1211ms));
  CHECK(run.of(EventKind::delivered, 1).at(1).time == Time(3511ms));
}

TEST_CASE("a link that a profile has off from the start loses messages") {
  const ProfileFile profile("0 0\n2 1\n");
  const Recording run = play_on_platform(profiled("state_file='" + profile.name + "'"), 2, send_at_1s_and_3s);
  CHECK(run.of(EventKind::dropped, 1).size() == 1);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(3102ms));
}

TEST_CASE("executors agree where links change their latency and bandwidth") {
  const std::string latencies = "0.01 0.003\n0.02 0.0002\nLOOPAFTER 0.01\n";
  const std::string bandwidths = "0.005 100000\n0.03 2000000\nLOOPAFTER 0.02\n";
  const ProfileFile of_host[] = {{latencies, "a"}, {bandwidths, "b"}},
                    of_trunk[] = {{latencies, "c"}, {bandwidths, "d"}};
  const auto changing = [](const ProfileFile(&files)[2]) {
    return "latency_file='" + files[0].name + "' bandwidth_file='" + files[1].name + "'";
  };
  // Hosts with access links, and without where some of them have a trunk between them.
  const auto platform = [&](bool trunk) {
    std::string body = "<zone id='z' routing='Full'>", routes;
    for (int i = 0; i < 4; i++)
      body += fmt::format("<host id='h{0}' speed='1Gf'/><link id='l{0}' bandwidth='1MBps' latency='1ms' {1}/>", i,
                          i == 0 ? changing(of_host) : "");
    for (int i = 0; i < 4; i++)
      for (int j = i + 1; j < 4; j++)
        routes += fmt::format("<route src='h{0}' dst='h{1}'><link_ctn id='l{0}'/>{2}<link_ctn id='l{1}'/></route>", i,
                              j, trunk && i < 2 && j >= 2 ? "<link_ctn id='trunk'/>" : "");
    return body + "<link id='trunk' bandwidth='4MBps' latency='2ms' " + changing(of_trunk) + "/>" + routes + "</zone>";
  };
  const auto chatter = [](const View& view, const Input&, Outbox& out) {
    if (view.random.drawn() > 400) return;
    const auto size = static_cast<std::uint32_t>(20u << view.random.below(10));
    if (view.random.below(3) == 0) out.broadcast(view.peers, parcel(size));
    if (view.random.below(3) == 0) out.send(view.peers[view.random.below(view.peers.count)], parcel(size));
    out.set_timer({}, Duration(view.random.below(9'000'000)));
  };
  const auto fingerprint = [&](const std::string& executor, bool trunk, int agents) {
    return in_child([&] {
      const Recording run =
          play_on_platform(platform(trunk), agents, chatter, "stop_at: 1s\nexecutor: " + executor + "\n");
      CHECK(run.result.metrics.messages_delivered > 100);
      return run.result.fingerprint.text();
    });
  };
  for (const bool trunk : {false, true})
    for (const int agents : {4, 7})
      CHECK(fingerprint("windowed", trunk, agents) == fingerprint("exact", trunk, agents));
}

TEST_CASE("a profile of a link's state acts on messages") {
  const ProfileFile profile("0.5 0\n2 1\n");
  const Recording run = play_on_platform(profiled("state_file='" + profile.name + "'"), 2, send_at_1s_and_3s);
  CHECK(run.of(EventKind::dropped, 1).size() == 1);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(3102ms));
}

TEST_CASE("a profile of a host's state switches its agents") {
  const Recording run = play_on_platform(profiled("", trace("HOST_AVAIL", "b", "0.5 0\n2 1")), 2, send_at_1s_and_3s);
  CHECK(run.of(EventKind::stopped, 1).at(0).time == Time(500ms));
  CHECK(run.of(EventKind::restarted, 1).at(0).time == Time(2s));
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(3102ms));
}

TEST_CASE("a profile of speed acts on computations") {
  const Recording run = play_on_platform(profiled("", trace("SPEED", "a", "1 0.5")), 2,
                                         [](const View& view, const Input& input, Outbox& out) {
                                           if (std::holds_alternative<Start>(input) && index(view.self) == 0)
                                             out.compute({.id = 1}, 2'000'000'000);
                                         });
  CHECK(run.of(EventKind::worked, 0).at(0).time ==
        Time(3s));  // half is done after 1 s, the other half takes twice that
}

TEST_CASE("a platform file does not choose models") {
  const Recording run = play_on_platform(
      "<config id='c'><prop id='host/model' value='ptask_L07'/><prop id='what/ever' value='1'/></config>" + kTwoHosts +
          R"(<link id="l" bandwidth="1Gbps" latency="1ms"/><route src="a" dst="b"><link_ctn id="l"/></route></zone>)",
      2, [](const View& view, const Input& input, Outbox& out) {
        if (std::holds_alternative<Start>(input) && index(view.self) == 0) out.send(AgentId{1}, parcel(125));
      });
  REQUIRE(run.result.advisories.warnings.size() == 1);
  CHECK(run.result.advisories.warnings[0].text.find("host/model, what/ever") != std::string::npos);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(1001us));
}

namespace {

/// Agent 0 on `a` sends to everyone, agent 1 on `b` and agent 2 on `c` answer.
void ask_all(const View& view, const Input& input, Outbox& out) {
  if (std::holds_alternative<Start>(input) && index(view.self) == 0) out.broadcast(view.peers, parcel(1000));
  if (std::holds_alternative<Message>(input) && index(view.self) != 0) out.send(AgentId{0}, parcel(1000));
}

const std::string kOnlyWithA = kTwoHosts + R"(<host id="c" speed="1Gf"/><link id="l" bandwidth="8Mbps" latency="10ms"/>
      <route src="a" dst="b"><link_ctn id="l"/></route><route src="a" dst="c"><link_ctn id="l"/></route></zone>)";

}  // namespace

TEST_CASE("hosts that never write to each other need no route") {
  const Recording run = play_on_platform(kOnlyWithA, 3, ask_all);
  CHECK(run.of(EventKind::delivered, 1).at(0).time == Time(11ms));
  CHECK(run.of(EventKind::delivered, 2).at(0).time == Time(12ms));
  CHECK(run.of(EventKind::delivered, 0).at(0).time == Time(22ms));
}

TEST_CASE("an outage hits a route that is looked up") {
  const Recording run = play_on_platform(kOnlyWithA, 3, ask_all, "outages: [ { link: l, at: 5ms, until: 6ms } ]\n");
  CHECK(run.of(EventKind::dropped, 1).size() == 1);
  CHECK(run.of(EventKind::delivered, 0).empty());
}

TEST_CASE("a message without a route ends the run") {
  const auto write_to_each_other = [](const View& view, const Input& input, Outbox& out) {
    if (std::holds_alternative<Start>(input) && index(view.self) == 1) out.send(AgentId{2}, parcel(1000));
  };
  CHECK_THROWS_WITH_AS(play_on_platform(kOnlyWithA, 3, write_to_each_other),
                       "the platform has no route from host `b` to host `c`", PlatformError);
}

TEST_CASE("a slow link is a queue whatever faster links its hosts have") {
  const std::string three = kTwoHosts + R"(<host id="c" speed="1Gf"/>
      <link id="radio" bandwidth="1MBps" latency="5ms"/><link id="wire" bandwidth="1GBps" latency="1ms"/>
      <link id="lan" bandwidth="1GBps" latency="1ms"/>
      <route src="a" dst="b"><link_ctn id="radio"/></route><route src="a" dst="c"><link_ctn id="wire"/></route>
      <route src="b" dst="c"><link_ctn id="lan"/></route></zone>)";
  const Recording run = play_on_platform(three, 3, [](const View& view, const Input& input, Outbox& out) {
    if (!std::holds_alternative<Start>(input) || index(view.self) != 0) return;
    for (int i = 0; i < 10; i++) out.send(AgentId{1}, parcel(100'000));
    out.send(AgentId{2}, parcel(100'000));
  });
  CHECK(run.of(EventKind::delivered, 1).at(9).time == Time(1005ms));
  CHECK(nanoseconds(run.of(EventKind::delivered, 2).at(0).time) / 1000 == 1100);  // it has a link of its own
}

TEST_CASE("what comes slowly leaves its receiver's link to others") {
  const std::string three = kTwoHosts + R"(<host id="c" speed="1Gf"/>
      <link id="own" bandwidth="10MBps" latency="1ms"/><link id="slow" bandwidth="1MBps" latency="1ms"/>
      <link id="fast" bandwidth="10MBps" latency="1ms"/>
      <route src="b" dst="a"><link_ctn id="slow"/><link_ctn id="own"/></route>
      <route src="c" dst="a"><link_ctn id="fast"/><link_ctn id="own"/></route>
      <route src="b" dst="c"><link_ctn id="slow"/><link_ctn id="fast"/></route></zone>)";
  const Recording run = play_on_platform(three, 3, [](const View& view, const Input& input, Outbox& out) {
    if (std::holds_alternative<Start>(input) && index(view.self) == 1) out.send(AgentId{0}, parcel(200'000));
    if (std::holds_alternative<Start>(input) && index(view.self) == 2) out.set_timer({}, 100ms);
    if (std::holds_alternative<TimerFired>(input)) out.send(AgentId{0}, parcel(950'000));
  });
  // The fast one takes 95 ms, and leaves the link to the second half of the slow one for 10 ms.
  CHECK(nanoseconds(run.of(EventKind::delivered, 0).at(0).time) == 202'000'000);
  CHECK(nanoseconds(run.of(EventKind::delivered, 0).at(1).time) == 207'000'000);
}

TEST_CASE("a trunk is shared where routes are looked up") {
  const std::string four = kTwoHosts + R"(<host id="c" speed="1Gf"/><host id="d" speed="1Gf"/>
      <link id="a1" bandwidth="125MBps" latency="1ms"/><link id="b1" bandwidth="125MBps" latency="1ms"/>
      <link id="c1" bandwidth="125MBps" latency="1ms"/><link id="d1" bandwidth="125MBps" latency="1ms"/>
      <link id="trunk" bandwidth="125MBps" latency="1ms"/>
      <route src="a" dst="c"><link_ctn id="a1"/><link_ctn id="trunk"/><link_ctn id="c1"/></route>
      <route src="b" dst="d"><link_ctn id="b1"/><link_ctn id="trunk"/><link_ctn id="d1"/></route></zone>)";
  const Recording run = play_on_platform(four, 4, [](const View& view, const Input& input, Outbox& out) {
    if (std::holds_alternative<Start>(input) && index(view.self) < 2)
      out.send(AgentId{index(view.self) + 2}, parcel(12'500'000));
  });
  for (const std::uint32_t to : {2u, 3u})
    CHECK(seconds(run.of(EventKind::delivered, to).at(0).time) == doctest::Approx(0.203).epsilon(0.01).scale(0));
  REQUIRE(run.result.metrics.links.size() == 1);
  CHECK(run.result.metrics.links[0].peak == doctest::Approx(1).epsilon(0.02).scale(0));
}

TEST_CASE("messages and flows of several hosts share what lies between regions") {
  const auto run = [](const std::string& model) {
    return play(
        "platform: { regions: { names: [x, y], hosts: 4, bandwidth: 80Mbps, core_bandwidth: 8Mbps,\n"
        "  round_trips: [[1ms, 20ms], [20ms, 1ms]] } }\nagents: [ { group: actor, count: 8, stack: [test_actor] } ]\n"
        "placement: packed\nnetwork: { header: 0B, model: " +
            model + " }\n",
        [](const View& view, const Input& input, Outbox& out) {  // 0 to 3 live in x; each way there are two at a time
          if (std::holds_alternative<Start>(input) && index(view.self) % 4 < 2)
            out.send(AgentId{(index(view.self) + 4) % 8}, parcel(100'000));
        });
  };
  const auto arrival = [&](const std::string& model) {
    return in_child([&] {
      return fmt::format("{}",
                         std::llround(seconds(run(model).of(EventKind::delivered, 5).at(0).time - kStartOfRun) * 1e6));
    });
  };
  CHECK(arrival("message") == "210000");
  CHECK(arrival("flow") == "210000");
}

TEST_CASE("a limit of an agent's link holds for flows while it lasts") {
  const auto arrival = [](const std::string& who) {
    return in_child([&] {
      const Recording run = play(
          "platform: { star: { hosts: 3, latency: 1ms, bandwidth: 8Mbps } }\nnetwork: { header: 0B, model: flow }\n"
          "agents: [ { group: actor, count: 3, stack: [test_actor] } ]\n"
          "faults: [ { link: bandwidth, limit: 4Mbps, from: 500ms, until: 1s, agents: \"actor[" +
              who + "]\" } ]\n",
          [](const View& view, const Input& input, Outbox& out) {
            if (std::holds_alternative<Start>(input) && view.self == AgentId{0})
              out.send(AgentId{1}, parcel(1'000'000));
          });
      return fmt::format("{}", std::llround(seconds(run.of(EventKind::delivered, 1).at(0).time - kStartOfRun) * 1e6));
    });
  };
  CHECK(arrival("0") == "1252000");  // half a second at half the rate
  CHECK(arrival("1") == "1252000");
  CHECK(arrival("2") == "1002000");
}

TEST_CASE("a limit holds for flows whatever a profile does to the link") {
  const ProfileFile profile("0.25 2000000\n0.75 8000000\n1.5 1000000\n");
  const std::string path = write_platform(kTwoHosts + "<link id='l' bandwidth='4MBps' latency='1ms' bandwidth_file='" +
                                          profile.name + "'/><route src='a' dst='b'><link_ctn id='l'/></route></zone>");
  const RemovedAtLast file{path};
  const Recording run = play("platform: { file: " + path +
                                 " }\nagents: [ { group: actor, count: 2, stack: [test_actor] } ]\n"
                                 "network: { header: 0B, model: flow }\n"
                                 "faults: [ { link: bandwidth, limit: 24Mbps, agents: \"actor[0]\", until: 1s } ]\n",
                             [](const View& view, const Input& input, Outbox& out) {
                               if (std::holds_alternative<Start>(input) && view.self == AgentId{0})
                                 out.send(AgentId{1}, parcel(8'000'000));
                             });
  // 3 MB/s for 0.249 s, 2 MB/s for 0.5 s, 3 MB/s up to 1 s, 8 MB/s for 0.5 s, and the last 1.503 MB at 1 MB/s.
  CHECK(seconds(run.of(EventKind::delivered, 1).at(0).time) == doctest::Approx(1.5 + 1.503).scale(0));
}

namespace {

/// Hosts a, b, c … each behind a plain link, which carries both directions together: that of a has 1 MB/s.
std::string plain_links(int hosts, const std::string& more = "", const std::string& others = "1MBps") {
  std::string body = "<zone id='z' routing='Full'>", routes;
  for (int i = 0; i < hosts; i++) {
    body += fmt::format("<host id='{0}' speed='1Gf'/><link id='l{0}' bandwidth='{1}' latency='1ms'/>", char('a' + i),
                        i == 0 ? "1MBps" : others);
    for (int j = 0; j < i; j++)
      routes += fmt::format("<route src='{0}' dst='{1}'><link_ctn id='l{0}'/><link_ctn id='l{1}'/></route>",
                            char('a' + j), char('a' + i));
  }
  return body + more + routes + "</zone>";
}

}  // namespace

TEST_CASE("messages both ways share a plain link") {
  const Act swap = [](const View& view, const Input& input, Outbox& out) {
    if (std::holds_alternative<Start>(input) && index(view.self) < 2)
      out.send(AgentId{1 - index(view.self)}, parcel(1'000'000));
  };
  // A host without routes has them looked up when somebody writes.
  for (const char* more : {"", "<host id='x' speed='1Gf'/>"}) {
    const std::string last_us = in_child([&] {
      const Recording run = play_on_platform(plain_links(3, more), *more ? 4 : 3, swap);
      CHECK(run.result.advisories.warnings.empty());
      const Time last =
          std::max(run.of(EventKind::delivered, 0).at(0).time, run.of(EventKind::delivered, 1).at(0).time);
      return std::to_string(nanoseconds(last) / 1000);
    });
    // Each link carries both messages for 2 s. Their last bit then has one link or both still to cross.
    CHECK(std::stoi(last_us) >= 2'001'000);
    CHECK(std::stoi(last_us) <= 2'002'000);
  }
}

TEST_CASE("small messages that come in while a large one goes out wait for at most a packet") {
  const Recording run = play_on_platform(plain_links(3), 3, [](const View& view, const Input& input, Outbox& out) {
    if (view.self == AgentId{0} && std::holds_alternative<Start>(input)) {
      out.send(AgentId{1}, parcel(1'000'000));
      out.set_timer({}, 1500ms);
    }
    if (view.self == AgentId{0} && std::holds_alternative<TimerFired>(input)) out.send(AgentId{1}, parcel(1'000'000));
    if (view.self == AgentId{2} && view.now < kStartOfRun + 900ms) {
      if (std::holds_alternative<TimerFired>(input)) out.send(AgentId{0}, parcel(1000));
      out.set_timer({}, 100ms);
    }
  });
  const std::vector<Event> small = run.of(EventKind::delivered, 0);
  REQUIRE(small.size() == 8);
  for (std::size_t i = 0; i < small.size(); i++) {
    const Time unhindered((static_cast<int>(i) + 1) * 100ms + 2ms + 1ms);
    CHECK(small[i].time >= unhindered);
    CHECK(small[i].time <= unhindered + 1500us);
  }
  CHECK(run.of(EventKind::delivered, 1).at(1).time == Time(2502ms));
}

TEST_CASE("a plain link carries no more than it can whichever way") {
  for (std::uint64_t seed = 0; seed < 6; seed++) {
    struct Sent {
      bool out;
      std::uint32_t bytes;
      double at;
    };
    Random random(Stream(seed, "both ways"));
    std::vector<Sent> sent;
    double at = 0, free = 0;
    for (int i = 0; i < 1000; i++) {
      const auto bytes = static_cast<std::uint32_t>(48 + random.below(48u << random.below(12)));
      sent.push_back({random.below(2) == 0, bytes, at});
      free = std::max(free, at) + bytes * 1e-6;  // whatever comes first: a link that is never idle is done then
      at += static_cast<double>(random.below(2 * bytes)) * (seed % 2 == 0 ? 1.2e-6 : 0.8e-6);
    }
    const std::string last = in_child([&] {
      Time latest;
      play_on_platform(plain_links(20, "", "1GBps"), 20, [&](const View& view, const Input& input, Outbox& out) {
        if (std::holds_alternative<Message>(input)) latest = std::max(latest, view.now);
        if (std::holds_alternative<Start>(input))
          for (std::size_t i = 0; i < sent.size(); i++)
            if (index(view.self) == (sent[i].out ? 0 : 1 + i % 19))
              out.set_timer({.id = i}, Duration(static_cast<std::int64_t>(sent[i].at * 1e9)));
        if (const auto* fired = std::get_if<TimerFired>(&input))
          out.send(AgentId{sent[fired->key.id].out ? 1 + static_cast<std::uint32_t>(fired->key.id % 19) : 0},
                   parcel(sent[fired->key.id].bytes));
      });
      return fmt::format("{}", seconds(latest));
    });
    CHECK(std::stod(last) == doctest::Approx(free).scale(0).epsilon(0.01));
  }
}

TEST_CASE("executors agree where links carry both directions together") {
  const auto chatter = [](const View& view, const Input&, Outbox& out) {
    if (view.random.drawn() > 300) return;
    const auto size = static_cast<std::uint32_t>(20u << view.random.below(10));
    if (view.random.below(3) == 0) out.broadcast(view.peers, parcel(size));
    if (view.random.below(3) == 0) out.send(view.peers[view.random.below(view.peers.count)], parcel(size));
    if (view.random.below(2) == 0) out.set_timer({}, Duration(view.random.below(90'000'000)));
  };
  for (const char* more : {"", ", handling: 300us", ", handling: 2ms"}) {
    for (const int agents : {8, 13}) {
      const auto fingerprint = [&](const std::string& executor, unsigned threads) {
        return in_child([&] {
          const std::string path = write_platform(plain_links(8));
          const RemovedAtLast file{path};
          const Recording run = play(fmt::format("platform: {{ file: {} }}\nnetwork: {{ header: 0B }}\nstop_at: 9s\n"
                                                 "agents: [ {{ group: actor, count: {}, stack: [test_actor]{} }} ]\n"
                                                 "executor: {}\n",
                                                 path, agents, more, executor),
                                     chatter, {}, threads);
          CHECK(run.result.metrics.messages_delivered > 100);
          return run.result.fingerprint.text() + run.result.metrics.value().dump();
        });
      };
      const std::string exact = fingerprint("exact", 1);
      CHECK(fingerprint("windowed", 1) == exact);
      CHECK(fingerprint("windowed", 3) == exact);
    }
  }
}

TEST_CASE("what SimGrid warns of is said") {
  const Recording run = play_on_platform(
      kTwoHosts +
          R"(<link id="l" bandwidth="1Gbps" latency="7"/><route src="a" dst="b"><link_ctn id="l"/></route></zone>)",
      2, [](const View&, const Input&, Outbox&) {});
  REQUIRE(run.result.advisories.warnings.size() == 1);
  CHECK(run.result.advisories.warnings[0].text.find("unit-less value '7'") != std::string::npos);
}

TEST_CASE("agents of one host share its link") {
  const Recording run = play(
      "platform: { star: { hosts: 2, latency: 1ms, bandwidth: 8Mbps } }\nnetwork: { header: 0B }\n"
      "agents: [ { group: actor, count: 3, stack: [test_actor] } ]\n",  // 0 and 2 live on host-0
      [](const View& view, const Input& input, Outbox& out) {
        if (std::holds_alternative<Start>(input) && view.self != AgentId{1}) out.send(AgentId{1}, parcel(1'000'000));
      });
  CHECK(run.result.advisories.warnings.empty());
  CHECK(nanoseconds(run.of(EventKind::delivered, 1).at(1).time) == 2'002'000'000);
}

TEST_CASE("a Wi-Fi link carries flows") {
  const std::string body = R"(<zone id="w" routing="Wifi"><prop id="access_point" value="ap"/><host id="a" speed="1Gf"/>
      <host id="b" speed="1Gf"/><link id="air" sharing_policy="WIFI" bandwidth="80Mbps,8Mbps" latency="0ms"/>
      <router id="ap"/></zone>)";
  const std::string path = write_platform(body);
  const RemovedAtLast file{path};
  const Recording run = play("platform: { file: " + path +
                                 " }\nagents: [ { group: actor, count: 2, stack: [test_actor] } ]\n"
                                 "network: { header: 0B, model: flow }\n",
                             [](const View& view, const Input& input, Outbox& out) {
                               if (std::holds_alternative<Start>(input) && view.self == AgentId{0})
                                 out.send(AgentId{1}, parcel(100'000));
                             });
  CHECK(run.of(EventKind::delivered, 1).size() == 1);
}

TEST_CASE("a link without bandwidth is refused") {
  const std::string text = refusal_of_platform(
      kTwoHosts +
      R"(<link id="l" bandwidth="0bps" latency="1ms"/><route src="a" dst="b"><link_ctn id="l"/></route></zone>)");
  CHECK(text.find("bandwidth") != std::string::npos);
}

TEST_CASE("a broken platform file is refused with what SimGrid says of it") {
  CHECK(refusal_of_platform(R"(<zone id="z" routing="Full"><host id="a" sped="1Gf"/></zone>)").find("sped") !=
        std::string::npos);
  CHECK_FALSE(refusal_of_platform("<zone id='z' routing='Full'><host id='a' speed='1Gf'>").empty());
  CHECK_FALSE(refusal_of_platform(R"(<zone id="z" routing="Full"></zone>)").empty());
}

TEST_CASE("hosts and links that do not exist are refused by name with the nearest one") {
  const std::string star = "platform: { star: { hosts: 3 } }\n";
  const std::string agents = "agents: [ { group: actor, count: 2, stack: [test_actor] } ]\n";
  CHECK(refusal(star + "agents: [ { group: actor, count: 2, stack: [test_actor], hosts: [hots-1] } ]\n")
            .find("did you mean `host-1`") != std::string::npos);
  CHECK(refusal(star + agents + "outages: [ { host: hots-2, at: 1s } ]\n").find("did you mean `host-2`") !=
        std::string::npos);
  CHECK(refusal(star + agents + "outages: [ { link: host-2.lnik, at: 1s } ]\n").find("did you mean `host-2.link`") !=
        std::string::npos);
}

TEST_CASE("agents take all hosts in turn groups that name hosts take those in turn") {
  Scenario scenario;
  for (const auto& [name, count, hosts] :
       {std::tuple{"a", 3u, std::vector<std::string>{}}, {"b", 4u, {"h1", "x*"}}, {"c", 2u, {}}}) {
    GroupSection group;
    group.name = name;
    group.count = count;
    group.hosts = hosts;
    scenario.groups.push_back(group);
  }
  const HostZones one_zone{.names = {"all"}, .of_host = {0, 0, 0, 0}};
  CHECK(place_agents(scenario, {"h0", "h1", "x2", "x3"}, one_zone) ==
        std::vector<std::uint32_t>{0, 1, 2, 1, 2, 1, 3, 3, 0});
}

TEST_CASE("host patterns") {
  CHECK(matches("a*c", "abbc"));
  CHECK(matches("*", ""));
  CHECK(matches("*-1*", "host-10"));
  CHECK(matches("a*b*c", "aXbYbZc"));
  CHECK_FALSE(matches("a*c", "abb"));
  CHECK_FALSE(matches("a", "ab"));
  CHECK_FALSE(matches("", "a"));
}
