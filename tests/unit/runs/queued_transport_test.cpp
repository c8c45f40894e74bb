// The queues of links without an executor. All links take 1 us for a byte.

#include "simulator/engine/queues/queued_transport.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/engine/platform/simgrid_engine.hpp"
#include "simulator/engine/queues/message_priorities.hpp"
#include "simulator/engine/queues/receiver_classes.hpp"
#include "simulator/engine/run_parts.hpp"
#include "simulator/engine/setup/access_limits.hpp"
#include "unit/runs/stage.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

Scenario actors_on_star(std::uint32_t agents, std::uint32_t hosts, const std::string& more = "") {
  const std::string yaml = fmt::format(
      "stop_at: 1h\nplatform: {{ star: {{ bandwidth: 8Mbps, hosts: {} }} }}\n"
      "agents: [{{ group: actor, stack: [test_actor], count: {} }}]\n{}",
      hosts, agents, more);
  Loaded loaded = load_scenario_text(yaml, "test.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  return std::move(loaded.scenario).value();
}

/// Runs the senders' queues and the shared links, and keeps what they pass on to the receivers.
class QueueBench final : public QueueDriver, public SharedLinkOutput {
 public:
  explicit QueueBench(Scenario scenario)
      : scenario_(std::move(scenario)),
        parts_(scenario_, false, kOnlyCritical),
        transport(simulation(), *this, metrics_, crossings_) {}

  Simulation& simulation() const { return *parts_.simulation; }
  Agent& actor(std::uint32_t number) const { return simulation().agents[AgentId{number}]; }

  /// Returns true if the message has entered the sender's queue.
  bool send(std::uint32_t from, const Recipients& to, std::uint32_t bytes, std::uint32_t label = 0) {
    const RecordPtr body = stage::parcel(bytes, label);
    const Departure departure{{AgentId{from}, 0, actor(from).messages++, kStartOfRun}, bytes, to, body};
    if (transport.queue_if_needed(kStartOfRun, actor(from), departure)) return true;
    transport.send_packets(actor(from), departure);
    return false;
  }

  void run_senders_until(Time until) {
    while (!reminders_.empty() && reminders_.top().time < until) {
      const QueueEntry entry = reminders_.top();
      reminders_.pop();
      transport.handle(entry);
    }
  }
  void run() {
    run_senders_until(kNever);
    simulation().network.shared_links->run(kNever, *this);
  }

  void post(LinkParcel&& parcel) override { parcels.push_back(std::move(parcel)); }
  void post_to_links(LinkParcel&& parcel) override { simulation().network.shared_links->accept(std::move(parcel)); }
  void post_to_links(const SenderStop& stop) override { simulation().network.shared_links->accept(stop); }
  void remind(const QueueEntry& entry) override { reminders_.push(entry); }
  void launch(Agent& from, const Departure& departure) override {
    launched.emplace_back(departure.to.count(from.id), departure.bytes, from.uplink_free.time_since_epoch());
    from.uplink_free += 1us * departure.bytes * departure.to.count(from.id);
  }
  void arrive_at(Time, Agent&, const Carried&) override {}
  Time behind_postponed(AgentId, const Agent&) const override { return kStartOfRun; }
  void receive(Agent&, const Carried&, std::uint64_t, Feed, std::optional<DropReason>) override {}
  void hand_over(Agent&, const Carried&, std::optional<DropReason>) override {}
  void deliver(LinkParcel&& parcel) override { post(std::move(parcel)); }
  void deliver_batch(const LinkParcel& batch) override { parcels.push_back(batch); }
  void notify(const QueueEntry&) override {}

 private:
  const Scenario scenario_;
  const RunParts parts_;
  Metrics metrics_;
  TrunkCrossings crossings_;
  EventQueue reminders_;

 public:
  QueuedTransport transport;
  std::vector<LinkParcel> parcels;
  /// What has needed no parcel: its copies, the bytes of each, and when the first left.
  std::vector<std::tuple<std::uint32_t, std::uint64_t, Duration>> launched;
};

Recipients only_actor(std::uint32_t number) {
  return Recipients::one(AgentId{number});
}

}  // namespace

TEST_CASE("a QueuedTransport lets a packet pass, and sends a large broadcast as one head and one last packet") {
  QueueBench bench(actors_on_star(5, 5));
  CHECK_FALSE(bench.send(0, only_actor(1), 1500));
  CHECK(bench.send(0, Recipients::range({AgentId{0}, 5}), 11'500));
  CHECK(bench.transport.unsent_bytes(kStartOfRun, bench.actor(0), AgentId{2}) == 11'500);
  bench.run_senders_until(Time(2ms));
  CHECK(bench.transport.unsent_bytes(Time(5'500us), bench.actor(0), AgentId{2}) == 10'500);
  bench.run();

  CHECK(bench.launched == decltype(bench.launched){{1, 1500, 0us}, {4, 0, 1'500us}, {4, 1500, 41'500us}});
  CHECK(bench.parcels.empty());
  CHECK(bench.transport.unsent_bytes(Time(1s), bench.actor(0), std::nullopt) == 0);
}

TEST_CASE("a QueuedTransport reports a message as lost when its sender crashes before its last packet") {
  QueueBench bench(actors_on_star(2, 2));
  bench.send(0, only_actor(1), 6000);
  bench.run_senders_until(Time(2ms));
  bench.transport.lose_unsent(Time(2ms), bench.actor(0), Time(2ms), {});
  bench.run();

  CHECK(bench.launched.size() == 1);
  REQUIRE(bench.parcels.size() == 1);
  CHECK(bench.parcels[0].lost == DropReason::host_off);
  CHECK(bench.actor(0).sending.busy == 2ms);
}

TEST_CASE("a packet of the highest priority reserves its link at once") {
  QueueBench bench(actors_on_star(3, 3, "messages: [{ when: { fields: { label: 1 } }, priority: 2 }]\n"));
  CHECK_FALSE(bench.send(0, Recipients::range({AgentId{0}, 3}), 100, 1));
  CHECK(bench.send(0, Recipients::range({AgentId{0}, 3}), 100, 0));
}

TEST_CASE("MessagePriorities take the first rule that selects a message and has a priority") {
  CHECK(make_message_priorities(actors_on_star(2, 2)) == nullptr);

  const auto priorities =
      make_message_priorities(actors_on_star(2, 2,
                                             "messages: [{ when: { fields: { label: 1 } }, priority: 2 },\n"
                                             "           { when: { fields: { label: 1 } }, priority: 7 },\n"
                                             "           { when: { fields: { label: 2 } }, priority: 5 }]\n"));
  REQUIRE(priorities != nullptr);
  CHECK(priorities->of(*stage::parcel(100, 1)) == 2);
  CHECK(priorities->of(*stage::parcel(100, 2)) == 5);
  CHECK(priorities->of(*stage::parcel(100, 3)) == 0);
}

TEST_CASE("SharedLinks make the agents of a host wait for each other") {
  QueueBench bench(actors_on_star(4, 2));
  bench.send(0, only_actor(1), 1000);
  bench.send(2, only_actor(3), 1000);
  bench.run();

  REQUIRE(bench.parcels.size() == 2);
  CHECK(bench.parcels[0].left == Time(1ms));
  CHECK(bench.parcels[1].left == Time(2ms));
  CHECK(bench.simulation().network.shared_links->outgoing_waited_s(0) == seconds(1ms));
}

TEST_CASE("SharedLinks give each card its part of a batch") {
  QueueBench bench(actors_on_star(66, 33));
  CHECK(receiver_classes(bench.simulation().topology).size() == 1);
  bench.send(0, Recipients::range({AgentId{0}, 66}), 100);
  bench.run();

  REQUIRE(bench.parcels.size() == 32);
  for (std::uint32_t host = 1; host <= 32; host++) {
    const LinkParcel& batch = bench.parcels[host - 1];
    CHECK(std::ranges::equal(batch.receivers, std::vector{AgentId{host}, AgentId{host + 33}}));
    CHECK(batch.left == Time(200us * host));
  }
}

TEST_CASE("AccessLimits know the lowest permanent limit of each agent") {
  const Scenario scenario = actors_on_star(3, 3,
                                           "faults: [{ link: bandwidth, agents: \"actor[0..1]\", limit: 2Mbps },\n"
                                           "         { link: bandwidth, agents: \"actor[1]\", limit: 1Mbps },\n"
                                           "         { link: bandwidth, limit: 1kbps, from: 1s }]\n");
  const AccessLimits limits(DeploymentDescription(scenario), {"host-0", "host-1", "host-2"}, {0, 1, 2});

  CHECK(limits.on(AgentId{0}).value().bits_per_second == 2'000'000);
  CHECK(limits.on(AgentId{1}).value().bits_per_second == 1'000'000);
  CHECK_FALSE(limits.on(AgentId{2}).has_value());
  CHECK(limits.unavoidable(scenario.roster.groups().front()).value().bits_per_second == 1'000'000);
}
