// The types that give a limited link its times and its figures.

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "core/random.hpp"
#include "simulator/engine/network/cut_off_arrivals.hpp"
#include "simulator/engine/network/flow_meter.hpp"
#include "simulator/engine/network/inflow.hpp"
#include "simulator/engine/network/short_arrivals.hpp"
#include "simulator/engine/network/wait_total.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t kMegabyte = 1'000'000;

SerialisationRate megabytes_per_second(double count) {
  return SerialisationRate(count * 8e6);
}

/// One megabyte that arrives evenly within the first second.
Inflow even_megabyte() {
  return {kMegabyte, kStartOfRun, {1s}, LinkRate(SerialisationRate::instant())};
}

}  // namespace

TEST_CASE("a link has the lower of its nominal rate and its limit, and a message continues at each new rate") {
  const std::vector<BandwidthCut> cuts{{Time(1s), Time(3s), megabytes_per_second(1)},
                                       {Time(5s), kNever, megabytes_per_second(100)}};
  const LinkRate link(megabytes_per_second(4), cuts);

  CHECK(link.at(Time(1s)).rate == megabytes_per_second(1));
  CHECK(link.at(Time(3s)).rate == megabytes_per_second(4));
  CHECK(link.at(Time(6s)).rate == megabytes_per_second(4));
  CHECK(link.is_steady(Time(1s), Time(3s)));
  CHECK_FALSE(link.is_steady(Time(1s), Time(3s + 1ns)));

  CHECK(link.crossing(10 * kMegabyte, kStartOfRun) == 4s);
  CHECK(link.parts_between(kStartOfRun, Time(4s)) == 10 * kMegabyte * SerialisationRate::kPartsOfByte);
}

TEST_CASE("bits that arrive after a limit has begun cannot use the time before it") {
  const std::vector<BandwidthCut> cuts{{Time(500ms), kNever, megabytes_per_second(1)}};
  const LinkRate rate(megabytes_per_second(100), cuts);
  CHECK(even_megabyte().last_bit(rate) == Time(1s));

  Downlink link;
  CHECK(even_megabyte().pass(link, rate, Time(1s), 1s).through == Time(1s));
  const Inflow::Passed second = even_megabyte().pass(link, rate, Time(1s), 1s);
  CHECK(second.through == Time(1500ms));
  CHECK(second.busy == 505ms);
}

TEST_CASE("a link cannot carry bits that a limited sender has not sent yet") {
  const std::vector<BandwidthCut> cuts{{kStartOfRun, Time(1s), megabytes_per_second(0.2)}};
  const LinkRate sender(megabytes_per_second(100), cuts);
  const Inflow inflow(kMegabyte, Time(30ms), {sender.crossing(kMegabyte, kStartOfRun), kStartOfRun}, sender);

  CHECK(inflow.last_bit(LinkRate(megabytes_per_second(1))) == Time(1830ms));
  CHECK(inflow.last_bit(LinkRate(megabytes_per_second(100))) == Time(1038ms));
}

TEST_CASE("a receiver's link gives each idle nanosecond away once") {
  Random random(Stream(1, "idle time"));
  for (int round = 0; round < 100; round++) {
    Downlink link;
    std::vector<char> busy(300);
    for (int request = 0; request < 30; request++) {
      const std::uint64_t from = random.below(200), until = from + random.below(100), wanted = random.below(25);
      std::uint64_t found = 0;
      for (std::uint64_t ns = until; ns > from && found < wanted; ns--) found += !std::exchange(busy[ns - 1], true);

      REQUIRE(link.take_idle_time(Duration(wanted), Time(Duration(from)), Time(Duration(until)), kStartOfRun) ==
              Duration(found));
    }
  }
}

TEST_CASE("a long arrival does not lengthen the history of all links") {
  ShortArrivals arrivals;
  CHECK(arrivals.admit(2ms));
  CHECK(arrivals.admit(1ms));
  CHECK_FALSE(arrivals.admit(80s));

  ShortArrivals all;
  all.merge(arrivals);
  CHECK(all.longest() == 2ms);
}

TEST_CASE("copies that are cut off count with what has arrived, up to the link's capacity") {
  const LinkRate rate(megabytes_per_second(1));
  CutOffArrivals arrivals;
  arrivals.add(agent(0), kMegabyte, {Time(1s), Time(5s)});
  CHECK(arrivals.busy_time(agent(0), Downlink(), rate, Time(3s)) == 500ms);
  CHECK(arrivals.busy_time(agent(1), Downlink(), rate, Time(3s)) == 0s);

  arrivals.add(agent(0), 9 * kMegabyte, {Time(1s), Time(10s)});
  CHECK(arrivals.busy_time(agent(0), Downlink(), rate, Time(3s)) == 2s);
}

TEST_CASE("the waits of copies add up and saturate") {
  CHECK(WaitTotal::of_broadcast(4, 10ms, 1ms, 1s) == 46ms);
  CHECK(WaitTotal::of_broadcast(4, 10ms, 1ms, 11ms) == 43ms);

  WaitTotal waits;
  for (int i = 0; i < 9; i++) waits.add(WaitTotal::of_broadcast(100'000, kLongestDuration, 1s, Duration::max()));
  CHECK(waits.total() == WaitTotal::kMost);
}

TEST_CASE("slices of load keep their sum when the run outgrows them") {
  LoadSlices<int> slices;
  slices.add(Time(5ms), 3);
  slices.add(Time(15ms), 1);
  slices.add(Time(640ms), 2);

  CHECK(slices.length() == 20ms);
  CHECK(slices.amounts()[32] == 2);
  CHECK(slices.peak(100) == 2);
}

TEST_CASE("flows in progress count at the capacity of their time") {
  FlowMeter meter;
  for (const double capacity : {1000.0, 200.0, 1000.0}) meter.add_link(capacity);
  meter.mark_core(1, "core");
  const FlowMeter::Flow flow{0, 1, {0, 1, 2}, 1000, [](Time time) { return 1000 - 100 * seconds(time); }};

  meter.begin(0, flow, kStartOfRun);
  meter.begin(1, flow, kStartOfRun);
  meter.set_capacity(2, 400, Time(1s));
  meter.close(Time(3s));

  CHECK(meter.host_use(0, UsageHistory::kSending).total_s == doctest::Approx(0.6).scale(0));
  CHECK(meter.host_use(1, UsageHistory::kReceiving).total_s == doctest::Approx(1.2).scale(0));
  CHECK(meter.host_use(1, UsageHistory::kSending).total_s == 0);
  CHECK(meter.core_uses().at(0).busy.total_s == doctest::Approx(3).scale(0));
  CHECK(meter.core_uses().at(0).busy_s.peak(1) == doctest::Approx(1).scale(0));
  CHECK(meter.contention().at("core").back().window.until == Time(3s));
}
