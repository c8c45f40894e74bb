// Faults of SimGrid that engine/platform/flow_corrections.hpp corrects, each shown with SimGrid alone. If a test fails,
// this version of SimGrid has lost the fault. The correction can go when all supported versions have.

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <simgrid/s4u.hpp>
#include <string>
#include <vector>

#include "simulator/engine/platform/simgrid_engine.hpp"
#include "unit/runs/stage.hpp"

using namespace conclave;
using namespace conclave::stage;

namespace {

/// Loads a cluster whose hosts are `0`, `1` and so on, each on a link of 1 MB/s and 1 ms.
std::unique_ptr<simgrid::s4u::Engine> plain_cluster(int hosts, const std::vector<std::string>& settings) {
  auto engine = make_engine(kOnlyCritical, settings);
  const std::string path = write_platform(R"(<cluster id="c" prefix="" suffix="" radical="0-)" +
                                          std::to_string(hosts - 1) + R"(" speed="1Gf" bw="1MBps" lat="1ms"/>)");
  engine->load_platform(path);
  std::remove(path.c_str());
  return engine;
}

simgrid::s4u::Host* host_number(int number) {
  return simgrid::s4u::Host::by_name(std::to_string(number));
}

/// The time at which the first flow ends, if 8 senders each send 1 MB to 3 receivers. Each receiver needs 8 s.
double first_end_of_broadcasts_s(const std::string& solver) {
  return std::stod(in_child([&] {
    const auto engine = plain_cluster(
        11, {"network/model:CM02", "network/crosstraffic:0", "network/TCP-gamma:0", "network/optim:" + solver});
    double first_end_s = 1e9;
    for (int from = 0; from < 8; from++) {
      for (int to = 8; to < 11; to++) {
        simgrid::s4u::Actor::create("flow", host_number(from), [&first_end_s, from, to] {
          simgrid::s4u::Comm::sendto(host_number(from), host_number(to), 1'000'000);
          first_end_s = std::min(first_end_s, simgrid::s4u::Engine::get_clock());
        });
      }
    }
    engine->run();
    return std::to_string(first_end_s);
  }));
}

/// Runs one flow of LV08 in a child process, while its link falls to a hundredth of its rate before the flow and
/// recovers during it. With `weights` false, the model has no weights. Returns the status of the process.
int status_after_rising_bandwidth(bool weights) {
  const pid_t child = fork();
  if (child == 0) {
    const rlimit no_core{0, 0};
    setrlimit(RLIMIT_CORE, &no_core);
    std::signal(SIGABRT, SIG_DFL);  // doctest would report the signal
    close(STDERR_FILENO);

    const auto engine =
        plain_cluster(2, {"network/model:LV08", weights ? "network/weight-S:20537" : "network/weight-S:0"});
    simgrid::s4u::Link* const link = simgrid::s4u::Link::by_name("c_link_0_UP");
    simgrid::s4u::Link* const back = simgrid::s4u::Link::by_name("c_link_0_DOWN");
    for (simgrid::s4u::Link* each : {link, back}) each->set_bandwidth(1e4);
    simgrid::s4u::Actor::create("flow", host_number(0),
                                [] { simgrid::s4u::Comm::sendto(host_number(0), host_number(1), 1'000'000); });
    simgrid::s4u::Actor::create("profile", host_number(0), [link, back] {
      simgrid::s4u::this_actor::sleep_for(1);
      for (simgrid::s4u::Link* each : {link, back}) each->set_bandwidth(1e6);
    });
    engine->run();
    _exit(0);
  }

  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  return status;
}

}  // namespace

TEST_CASE("SimGrid's lazy solver lets flows that leave together ignore their receivers' links") {
  CHECK(first_end_of_broadcasts_s("Full") > 8);
  CHECK(first_end_of_broadcasts_s("Lazy") < 6);
}

TEST_CASE("SimGrid aborts if a bandwidth rises during a flow of LV08") {
  CHECK(status_after_rising_bandwidth(false) == 0);
  const int status = status_after_rising_bandwidth(true);
  CHECK((WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT));
}
