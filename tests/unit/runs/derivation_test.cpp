// The estimate of the deployment, and options that are derived from it.

#include "core/derivation.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <filesystem>

#include "core/companion.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "unit/runs/stage.hpp"

namespace conclave::stage {
namespace {

using namespace std::chrono_literals;

/// Waits for `timeout`, which should cover four round trips, and has a `heartbeat` that must be shorter.
class Waiter final : public Protocol {
 public:
  struct Options {
    Duration timeout = 100ms;
    Duration heartbeat = 10ms;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add("timeout", &Options::timeout, "a timer").add("heartbeat", &Options::heartbeat, "less");
      return table;
    }
  };
  Waiter(const Options& options, const Deployment& /*deployment*/) : timeout_(options.timeout) {}

  static void check(const Options& options, const Deployment& /*deployment*/, const Value& written,
                    Diagnostics& diagnostics) {
    if (is_given(written, "timeout") && is_given(written, "heartbeat") && options.heartbeat >= options.timeout)
      diagnostics.error(written.at, "the heartbeat is too slow");
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    const Duration trip = deployment.estimate.between(deployment.group.agents, everyone(deployment)).round_trip();
    derivation.at_least("timeout", options.timeout, std::max(4 * trip, 2 * options.heartbeat), trip,
                        "a reply takes that long");
  }

  void step(const View& /*view*/, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) out.set_timer({}, timeout_);
  }

 private:
  Duration timeout_;
};

constexpr std::string_view kWaiter = "test_waiter";

/// Embeds a Waiter and has no hook of its own.
class WaiterHost final : public Companion {
 public:
  struct Options {
    CompanionOptions<kWaiter> waiter;
    static const ParamTable& params() {
      static const auto table = Params<Options>().require("test_waiter", &Options::waiter, "the companion");
      return table;
    }
  };
  WaiterHost(const Options& options, const Deployment& deployment)
      : Companion(options.waiter.chosen.make(deployment)) {}

 protected:
  void on_said(const View& /*view*/, const Record& /*event*/, Outbox& /*out*/) override {}
};

/// Its hook ignores what the user set.
struct Overrider final : Protocol {
  using Options = Waiter::Options;
  static void derive(Options& options, const Deployment& /*deployment*/, Derivation& /*derivation*/) {
    options.timeout = 1ms;
  }
  static void check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& found) {
    Waiter::check(options, deployment, written, found);
  }
  void step(const View& /*view*/, const Input& /*input*/, Outbox& /*out*/) override {}
};

const bool registered =
    ProtocolCatalog::add<Waiter>({.name = kWaiter, .family = "any", .summary = "waits"}) &&
    ProtocolCatalog::add<Overrider>({.name = "test_overrider", .family = "any", .summary = "errs"}) &&
    LayerCatalog::add<WaiterHost>({.name = "test_waiter_host", .family = "any", .summary = "embeds"});

std::string waiters(std::string_view latency, std::string_view group) {
  return fmt::format(
      "seed: 1\nstop_at: 1h\nnetwork: {{ header: 0B }}\nplatform: {{ star: {{ hosts: 3, latency: {} }} }}\n"
      "agents: [{{ group: g, count: 3, {} }}]\n",
      latency, group);
}

Scenario scenario_of(const std::string& yaml) {
  Loaded loaded = load_scenario_text(yaml, "test.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  return std::move(*loaded.scenario);
}

/// When the first agent's timer fires.
Duration timeout_in(const std::string& yaml) {
  const std::vector<Event> timers = play(yaml, [](auto&&...) {}).of(EventKind::timer, 0);
  REQUIRE(timers.size() == 1);
  return timers[0].time - kStartOfRun;
}

TEST_CASE("a default that is sufficient stays") {
  CHECK(timeout_in(waiters("1ms", "stack: [test_waiter]")) == 100ms);
}

TEST_CASE("a default that is too short is raised and rounded up") {
  CHECK(timeout_in(waiters("51ms", "stack: [test_waiter]")) == 820ms);  // 4 round trips of 204 ms
}

TEST_CASE("a derived option follows an option that the user set") {
  CHECK(timeout_in(waiters("1ms", "stack: [test_waiter], test_waiter: { heartbeat: 3s }")) == 6s);
}

TEST_CASE("the options of a protocol embedded in a layer are derived") {
  CHECK(timeout_in(waiters("50ms", "stack: [test_waiter_host, test_actor], test_waiter_host: { test_waiter: {} }")) ==
        800ms);
}

TEST_CASE("a value that cannot work is kept and gets a warning") {
  const Scenario scenario = scenario_of(waiters("50ms", "stack: [test_waiter], test_waiter: { timeout: 100ms }"));
  PreparedRun run(scenario);
  CHECK(texts_of(run.advisories().warnings) ==
        std::vector<std::string>{"`agents.g.test_waiter.timeout` is 100ms, but it needs at "
                                 "least 200ms, because a reply takes that long"});
  CHECK(execute(run, {}).last_event == Time(100ms));
}

TEST_CASE("the resolved scenario holds the derived values and reproduces the run") {
  const std::string yaml =
      waiters("50ms", "stack: [test_waiter_host, test_waiter], test_waiter_host: { test_waiter: {} }");
  const auto outcome = [](const std::string& text) {
    return in_child([&] {
      const Scenario scenario = scenario_of(text);
      PreparedRun run(scenario);
      return fmt::format("# {} {}\n{}", execute(run, {}).fingerprint.text(), run.advisories().warnings.size(),
                         write_yaml(run.resolved()));
    });
  };
  const std::string first = outcome(yaml);
  CHECK(first.find("800ms") < first.rfind("800ms"));
  CHECK(first.find("100ms") == std::string::npos);
  CHECK(outcome(first) == first);
}

TEST_CASE("the explorer's executions use the derived options") {
  for (const auto& events : rehearse_twice_and_play(waiters("50ms", "stack: [test_waiter]"), [](auto&&...) {}))
    CHECK(events.back().time == Time(800ms));
}

TEST_CASE("a hook cannot override a value that the user set") {
  CHECK(refusal(waiters("1ms", "stack: [test_overrider], test_overrider: { timeout: 5s }")) ==
        "`agents.g.test_overrider.timeout` is set, but the `derive` function of `test_overrider` changed it");
}

TEST_CASE("derived options are checked") {
  CHECK(refusal(waiters("1ms", "stack: [test_overrider]")) ==
        "`agents.g.test_overrider` rejects the options derived for this platform: the heartbeat is too slow");
}

TEST_CASE("the estimate describes regions, costs and workload, and ignores faults") {
  const Scenario scenario = scenario_of(R"(
seed: 1
stop_at: 1s
platform:
  regions: { names: [a, b], round_trips: [[2ms, 200ms], [200ms, 2ms]], hosts: 4, bandwidth: 100Mbps }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: near, count: 2, stack: [test_waiter], hosts: ["a*"], handling: 2us }
  - { group: far, count: 3, stack: [test_actor], hosts: ["b*"], workload: { requests: 7, every: 5ms, payload: 1kB } }
faults: [{ link: slow, by: 1s }, { link: bandwidth, limit: 1Mbps, from: 1ms }]
)");
  const PreparedRun run(scenario);
  const NetworkEstimate& estimate = run.estimate();
  const AgentRange near{agent(0), 2}, far{agent(2), 3}, all{agent(0), 5};
  CHECK(estimate.between(near, near).worst == 1ms);
  CHECK(estimate.between(near, far).worst == 100ms);
  CHECK(estimate.between(near, far).typical == 100ms);
  CHECK(estimate.between(near, all).typical == 60400us);  // 2 of 5 at 1 ms, 3 of 5 at 100 ms
  CHECK(estimate.between(near, far).bandwidth == Bandwidth{100'000'000});
  CHECK(estimate.of(near).handling == 2us);
  CHECK(estimate.of(near).payload_bytes == 0);
  CHECK(estimate.of(all).payload_bytes == 1000);
  CHECK(estimate.of(all).requests == 21);
  CHECK(estimate.of(all).every == 5ms);
  // Signing, latency, 1,000 bytes at 100 Mbit/s, two signatures, handling.
  CHECK(estimate.between(far, near).message({960, 2}) == 20us + 100ms + 80us + 100us + 2us);
  CHECK(estimate.options("near", "test_waiter")->find("timeout")->text == "810ms");
  CHECK(estimate.options("near", "test_actor") == nullptr);
}

TEST_CASE("the estimated times of a broadcast and a fan-in are those of the engine") {
  const std::string yaml = R"(
seed: 1
stop_at: 1h
network: { header: 0B }
platform: { star: { hosts: 21, latency: 5ms, bandwidth: 8Mbps } }
agents: [{ group: one, count: 1, stack: [test_actor] }, { group: many, count: 20, stack: [test_actor] }]
)";
  const AgentRange one{agent(0), 1}, many{agent(1), 20};
  const std::string estimated = in_child([&] {
    const Scenario scenario = scenario_of(yaml);
    const PreparedRun run(scenario);
    return fmt::format("{} {}", run.estimate().between(one, many).broadcast({3000}).count(),
                       run.estimate().between(many, one).fan_in({2000}).count());
  });
  const Recording recording = play(yaml, [&](const View& view, const Input& input, Outbox& out) {
    if (!std::holds_alternative<Start>(input)) return;
    view.self == one.first ? out.broadcast(many, parcel(3000)) : out.send(one.first, parcel(2000));
  });
  CHECK(estimated == fmt::format("{} {}", nanoseconds(recording.of(EventKind::delivered, 20).back().time),
                                 nanoseconds(recording.of(EventKind::delivered, 0).back().time)));
}

TEST_CASE("the estimate samples routes where some hosts have none") {
  const std::string path = write_platform(R"(<zone id="z" routing="Full">
<host id="a" speed="1Gf"/><host id="b" speed="1Gf"/><host id="c" speed="1Gf"/>
<link id="ab" bandwidth="1MBps" latency="30ms"/><link id="ac" bandwidth="2MBps" latency="70ms"/>
<route src="a" dst="b"><link_ctn id="ab"/></route><route src="a" dst="c"><link_ctn id="ac"/></route></zone>)");
  const Scenario scenario = scenario_of(fmt::format(
      "seed: 1\nstop_at: 1s\nplatform: {{ file: {} }}\nagents: [{{ group: g, count: 3, stack: [test_actor] }}]\n",
      path));
  const PreparedRun run(scenario);
  std::filesystem::remove(path);
  const PathEstimate all = run.estimate().between({agent(0), 3}, {agent(0), 3});
  CHECK(all.worst == 70ms);
  CHECK(all.typical == 50ms);
  CHECK(all.bandwidth == Bandwidth{8'000'000});
}

TEST_CASE("a deployment without an estimate has an ideal network") {
  Roster roster;
  const AgentRange agents = roster.add("g", 1000, "test_actor");
  const Deployment deployment{roster, roster.groups()[0], agents.first};
  CHECK(deployment.estimate.between(agents, agents).all_to_all({1'000'000, 3}) == Duration::zero());
  CHECK(deployment.estimate.of(agents).count == 1000);
}

}  // namespace
}  // namespace conclave::stage
