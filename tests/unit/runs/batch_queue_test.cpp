// TCP's batches at core links, without an executor. Each link takes 100 us for a copy.

#include "simulator/engine/tcp/batch_queue.hpp"

#include <doctest/doctest.h>

#include <array>
#include <utility>
#include <vector>

#include "simulator/engine/platform/simgrid_engine.hpp"
#include "simulator/engine/run_parts.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"
#include "simulator/scenario/load.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

/// Agents 0 and 1 send batches to the agents from 2 on. The slot of a batch is its sender.
class BatchBench final : public TcpScheduler {
 public:
  using Copies = std::vector<std::pair<std::uint32_t, Duration>>;

  BatchBench() : scenario_(two_regions()), parts_(scenario_, false, kOnlyCritical), queue(*parts_.simulation) {}

  /// Three copies reach the first hop at intervals of `turn`.
  void send(std::uint32_t sender, std::span<const CoreHop> hops, Duration first, Duration turn) {
    const Recipients to = Recipients::range({AgentId{2}, 3});
    SegmentBatch batch{.id = {AgentId{sender}, 0, 0, kStartOfRun}, .to = to.as_range(), .bytes = 100};
    batch.routes.push_back({hops, {}, {}});

    DirectSends& log = parts_.simulation->network.tcp->endpoint(AgentId{sender}).crossing;
    for (std::uint32_t rank = 0; rank < 3; rank++) {
      batch.routes.back().copies.push_back({Time(first + rank * turn), {}, batch.to[rank], rank});
      log.list({batch.id, batch.bytes, to, batch.body}, batch.bytes, batch.to[rank], kNever);
    }
    queue.accept(std::move(batch), sender);
  }

  /// Returns the slot of each copy that has left the core links since the last call, and when it did.
  Copies run_before(Duration time) {
    queue.run_before({.time = Time(time)}, *this);
    return take(queue.output().arrivals);
  }
  Copies take_last() { return take(queue.output().last); }

  void post(const QueueEntry&, Burst&&) override { FAIL("no connection has adopted a copy"); }
  void remind(const QueueEntry&) override { FAIL("a batch needs no event"); }

 private:
  static Scenario two_regions() {
    Loaded loaded = load_scenario_text(
        "stop_at: 1s\nnetwork: { transport: tcp }\nagents: [{ group: peer, count: 5, stack: [traffic] }]\n"
        "platform: { regions: { names: [x, y], round_trips: [[2ms, 10ms], [10ms, 2ms]], core_bandwidth: 8Mbps } }\n",
        "test.yaml");
    REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
    return std::move(loaded.scenario).value();
  }

  Copies take(std::vector<BatchQueue::Arrival>& arrivals) const {
    Copies copies;
    for (const auto& [at, to, slot] : std::exchange(arrivals, {}))
      copies.emplace_back(slot, at - Time(parts_.simulation->topology.destinations[index(to)].down_latency));
    return copies;
  }

  const Scenario scenario_;
  RunParts parts_;

 public:
  BatchQueue queue;
};

constexpr std::array<CoreHop, 2> kTwoCoreHops{{{0, {}}, {1, 5ms}}};

}  // namespace

TEST_CASE("a BatchQueue interleaves the copies of two batches in the order of their arrival") {
  BatchBench bench;
  bench.send(1, std::span(kTwoCoreHops).first(1), 0us, 30us);
  bench.send(0, std::span(kTwoCoreHops).first(1), 10us, 10us);
  CHECK(bench.queue.next_due() == kStartOfRun);

  CHECK(bench.run_before(30us) == BatchBench::Copies{{1, 100us}, {0, 200us}, {0, 300us}});
  CHECK(bench.take_last().empty());
  CHECK(bench.queue.next_due() == Time(30us));

  // Of two copies that arrive together, that of the lower sender is first.
  CHECK(bench.run_before(1s) == BatchBench::Copies{{0, 400us}, {1, 500us}, {1, 600us}});
  CHECK(bench.take_last() == BatchBench::Copies{{0, 400us}, {1, 600us}});
  CHECK(bench.queue.next_due() == kNever);
}

TEST_CASE("a BatchQueue lets a copy queue at each hop, also after that hop has caught up") {
  BatchBench bench;
  bench.send(0, kTwoCoreHops, 0ms, 10ms);
  bench.send(1, std::span(kTwoCoreHops).last(1), 5050us, 1ms);
  CHECK(bench.run_before(1s) ==
        BatchBench::Copies{{1, 5150us}, {0, 5250us}, {1, 6150us}, {1, 7150us}, {0, 15'200us}, {0, 25'200us}});
}

TEST_CASE("a BatchQueue passes copies without a hop at once, and leaves out those that arrive after stop_at") {
  BatchBench bench;
  bench.send(0, {}, 1ms, 600ms);
  CHECK(bench.queue.next_due() == kNever);
  CHECK(bench.run_before(0s) == BatchBench::Copies{{0, 1ms}, {0, 601ms}});
  CHECK(bench.take_last() == BatchBench::Copies{{0, 1201ms}});
}
