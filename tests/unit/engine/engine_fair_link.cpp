// One link alone. It takes 1 us for a byte, so a message of 11,500 B has a body of 10 ms.

#include <doctest/doctest.h>

#include <map>
#include <vector>

#include "core/random.hpp"
#include "simulator/engine/queues/fair_link.hpp"
#include "simulator/engine/queues/packet_limits.hpp"
#include "simulator/engine/queues/pair_tags.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

const SerialisationRate kByteInMicrosecond(8e6);

class FairLinkBench {
 public:
  explicit FairLinkBench(std::vector<BandwidthCut> cuts = {})
      : cuts_(std::move(cuts)), rate_(kByteInMicrosecond, cuts_) {
    link.restart(kStartOfRun, rate_, {}, true);
  }

  /// Adds a message that is there as a whole, and returns the next tag of its pair.
  FairLink::Tag add(std::uint32_t item, std::uint64_t bytes, FairLink::Tag after = 0, std::uint8_t priority = 0) {
    if (bytes > kPacketBytes) after = link.close(link.begin({after, bytes, {}, 1, item, priority}), 1);
    packet_bytes_[item] = std::min(bytes, kPacketBytes);
    const FairLink::Tag next = link.tag_after_packet(after, packet_bytes_[item], priority);
    link.add_packet(after, item, priority);
    return next;
  }
  void end(std::uint32_t item, FairLink::BodyId body) {
    packet_bytes_[item] = kPacketBytes;
    link.add_packet(link.close(body, 1), item, 0);
  }

  void run_until(Duration time) {
    const auto pass = [this](std::uint32_t item) {
      link.occupy_until(link.clock() + rate_.crossing(packet_bytes_.at(item), link.clock()));
      through[item] = link.clock().time_since_epoch();
      return true;
    };
    link.serve(Time(time), pass, [this](const FairLink::Estimate& estimate) {
      estimates[estimate.item].push_back(estimate.until.time_since_epoch());
    });
    link.advance(Time(time));
    if (link.idle()) link.restart(std::max(link.clock(), Time(time)), rate_, {}, true);
  }

  FairLink link;
  std::map<std::uint32_t, Duration> through;
  std::map<std::uint32_t, std::vector<Duration>> estimates;

 private:
  const std::vector<BandwidthCut> cuts_;
  const LinkRate rate_;
  std::map<std::uint32_t, std::uint64_t> packet_bytes_;
};

}  // namespace

TEST_CASE("a FairLink lets a pair move up when its body in service is removed") {
  FairLinkBench bench;
  bench.add(1, 11'500, bench.add(0, 101'500));
  bench.add(2, 101'500);
  bench.run_until(2ms);

  const std::vector<FairLink::ServedBody> served = bench.link.served_bodies();
  REQUIRE(served.size() == 2);
  const FairLink::Tag saved = served.front().end - bench.link.present(0, 0);
  bench.link.remove_packets_if([](std::uint32_t item) { return item == 0; });
  bench.link.retag(
      [&](FairLink::Tag tag, FairLink::BodyId, std::uint32_t item) { return item == 1 ? tag - saved : tag; });
  bench.link.remove_bodies_if([](FairLink::BodyId, std::uint32_t item) { return item == 0; });
  bench.run_until(1s);

  // The pair still waits for the share of the last packet that it has lost.
  CHECK(bench.through.at(1) == 2ms + 1500us + 2 * 10ms + 1500us);
  CHECK(bench.through.at(2) == 1ms + 11'500us + 101'500us);
}

TEST_CASE("a fair link gives pairs equal shares, and keeps the messages of a pair in order") {
  FairLinkBench bench;
  bench.add(2, 100, bench.add(1, 11'500));
  bench.add(3, 21'500);
  bench.run_until(1s);

  // The small message waits for the share of the last packet before it.
  CHECK(bench.through[1] == 21'500us);
  CHECK(bench.through[2] == 23'100us);
  CHECK(bench.through[3] == 33'100us);
  CHECK(bench.link.empty());
  CHECK(bench.link.take_busy_time() == 30ms);
}

TEST_CASE("a packet interrupts the bodies of other pairs") {
  FairLinkBench bench;
  bench.add(1, 11'500);
  bench.run_until(3ms);
  CHECK(bench.link.outlook(Time(1s)).ends == Time(10ms));
  CHECK(bench.link.may_pass(0, 0));

  bench.add(2, 200);
  bench.run_until(1s);
  CHECK(bench.through[2] == 3'200us);
  CHECK(bench.through[1] == 11'700us);
}

TEST_CASE("a body that comes slowly takes only its rate") {
  FairLinkBench bench;
  const FairLink::BodyId slow = bench.link.begin({0, 11'500, Time(80ms), 1, 1});
  bench.add(2, 8'500);
  bench.run_until(90ms);
  CHECK(bench.through[2] == 9'500us);

  bench.end(1, slow);
  bench.run_until(1s);
  CHECK(bench.through[1] == 91'500us);
}

TEST_CASE("a paced body whose last packet comes early makes up only the time that the link left unused") {
  for (const auto& [comes, through] : {std::pair(20ms, 21'500us), std::pair(5ms, 11'500us)}) {
    FairLinkBench bench;
    const FairLink::BodyId body = bench.link.begin({0, 11'500, Time(80ms), 1, 1});
    bench.run_until(comes);
    bench.end(1, body);
    bench.run_until(1s);
    CHECK(bench.through[1] == through);
  }
}

TEST_CASE("at a revision, a paced body makes up only for the bytes that have come") {
  FairLinkBench bench;
  const FairLink::BodyId body = bench.link.begin({0, 11'500, Time(80ms), 1, 1});
  bench.run_until(8ms);
  bench.link.revise(body, Time(9ms), 7'000);
  bench.run_until(9ms);
  bench.end(1, body);
  bench.run_until(1s);
  CHECK(bench.through[1] == 16'500us);
}

TEST_CASE("a fair link revises an estimate only after a large change of the share") {
  FairLinkBench bench;
  for (std::uint32_t item = 0; item < 10; item++) bench.add(item, 101'500);
  bench.run_until(0ms);
  CHECK(bench.estimates[0] == std::vector<Duration>{1s});

  bench.add(10, 101'500);
  bench.run_until(0ms);
  CHECK(bench.estimates[0].size() == 1);

  for (std::uint32_t item = 11; item < 20; item++) bench.add(item, 101'500);
  bench.run_until(0ms);
  CHECK(bench.estimates[0] == std::vector<Duration>{1s, 2s});
}

TEST_CASE("a higher priority stops the bodies below it, and the next link learns that") {
  FairLinkBench bench;
  bench.add(1, 11'500);
  bench.run_until(4ms);
  bench.add(2, 6'500, 0, 3);
  bench.run_until(1s);

  CHECK(bench.through[2] == 10'500us);
  CHECK(bench.through[1] == 18ms);
  CHECK(bench.estimates[1] == std::vector<Duration>{10ms, 4ms + kLongestDuration, 16'500us});
}

TEST_CASE("a body continues at each new rate of its link") {
  FairLinkBench bench({{Time(4ms), Time(12ms), SerialisationRate(2e6)}});
  bench.add(1, 11'500);
  CHECK(bench.link.outlook(Time(1s)).ends == Time(16ms));
  bench.run_until(1s);
  CHECK(bench.through[1] == 17'500us);
}

TEST_CASE("what is removed from a fair link leaves its share to the others") {
  FairLinkBench bench;
  bench.add(1, 11'500);
  bench.add(2, 11'500);
  const FairLink::BodyId open = bench.link.begin({0, 11'500, {}, 1, 3});
  bench.run_until(3ms);

  bench.link.withdraw(open);
  bench.link.remove_packets_if([](std::uint32_t item) { return item == 2; });
  bench.link.remove_bodies_if([](FairLink::BodyId, std::uint32_t item) { return item == 2; });
  bench.run_until(1s);
  CHECK(bench.through == std::map<std::uint32_t, Duration>{{1, 13'500us}});
  CHECK(bench.link.empty());
}

TEST_CASE("a fair link stays exact when it is busy for weeks") {
  FairLinkBench bench;
  bench.add(1, std::uint64_t{1} << 41);
  bench.run_until(kLongestDuration);
  CHECK(bench.through[1] == kByteInMicrosecond.of(std::uint64_t{1} << 41));
}

TEST_CASE("the runs of pair tags agree with a tag for each receiver") {
  constexpr std::uint32_t kReceivers = 40;
  PairTags tags;
  std::vector<std::int64_t> expected(kReceivers);
  std::vector<PairTags::Run> runs;

  for (std::uint64_t step = 1; step <= 300; step++) {
    const auto first = static_cast<std::uint32_t>(mix(step) % kReceivers);
    const auto end = std::min(kReceivers, first + 1 + static_cast<std::uint32_t>(mix(3 * step) % 6));
    const auto tag = static_cast<std::int64_t>(mix(5 * step) % 5);
    tags.set({first, end, tag});
    std::fill(expected.begin() + first, expected.begin() + end, tag);

    tags.find({3, kReceivers, 2}, runs);
    std::uint32_t receiver = 3;
    for (std::size_t i = 0; i < runs.size(); i++) {
      REQUIRE((i == 0 || runs[i].tag != runs[i - 1].tag));
      for (; receiver < runs[i].end; receiver++)
        REQUIRE(static_cast<std::int64_t>(runs[i].tag) == std::max<std::int64_t>(expected[receiver], 2));
    }
    REQUIRE(receiver == kReceivers);
    REQUIRE(static_cast<std::int64_t>(tags.of(first)) == tag);
  }
}
