// The state machine of one TCP connection, driven by hand over a path with a round trip of 100 ms.

#include <doctest/doctest.h>

#include <utility>
#include <vector>

#include "simulator/engine/tcp/connection.hpp"
#include "simulator/engine/tcp/long_bursts.hpp"
#include "simulator/engine/tcp/reassembly.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;
using BurstSizes = std::vector<std::uint32_t>;

constexpr Duration kRoundTrip = 100ms;

struct TcpBench {
  explicit TcpBench(const NetworkSection& chosen = {}) : options(chosen) {}

  /// Returns the message's number.
  std::uint64_t write(std::uint64_t bytes) {
    connection.write(now, {.id = {.number = ++messages, .departed = now}, .body = {}}, bytes);
    return messages;
  }
  /// Sends all that may go, and loses the segments of `lost` in the first burst. Returns the number of segments.
  std::uint32_t send(std::uint64_t lost = 0) {
    std::uint32_t segments = 0;
    for (Burst burst{.number = bursts + 1}; connection.fill(now, burst); burst = {.number = bursts + 1}) {
      bursts++;
      connection.depart(burst, {.mask = std::exchange(lost, 0), .left = now}, metrics);
      segments += burst.segments;
      for (const TcpMessage& message : burst.messages) completed.push_back(message.id.number);
      if (burst.arrived > 0) in_flight.push_back(std::move(burst));
    }
    return segments;
  }
  /// A round trip passes, in which the receiver reads what is complete unless it is busy.
  void acknowledge() {
    now += kRoundTrip;
    for (Burst& burst : std::exchange(in_flight, {})) {
      burst.queued = queueing;
      connection.acknowledge(now, burst);
    }
    if (!busy && !completed.empty()) connection.note_read(now, completed.back());
  }
  /// The segments of each round trip, until nothing more can be sent.
  BurstSizes rounds() {
    BurstSizes sizes;
    for (std::uint32_t segments = send(); segments > 0; segments = send()) {
      sizes.push_back(segments);
      acknowledge();
    }
    return sizes;
  }
  BurstSizes transfer(std::uint64_t segments) {
    write(segments * kSegmentBytes);
    return rounds();
  }
  /// Lets the deadline pass, and returns how long that took.
  Duration expire() {
    const Duration wait = connection.deadline() - now;
    now += wait;
    alive = connection.expire(now, metrics);
    return wait;
  }

  NetworkSection options;
  TcpConnection connection{options, kRoundTrip};
  TcpMetrics metrics;
  Time now{1s};
  std::vector<Burst> in_flight;
  std::vector<std::uint64_t> completed;
  std::uint64_t messages = 0;
  std::uint64_t bursts = 0;
  Duration queueing{};
  bool busy = false;
  bool alive = true;
};

NetworkSection with_buffers(std::uint64_t send_segments, std::uint64_t receive_segments) {
  NetworkSection options;
  options.send_buffer.bytes = send_segments * kSegmentBytes;
  options.receive_buffer.bytes = receive_segments * kSegmentBytes;
  return options;
}

TEST_CASE("tcp: slow start doubles the window, up to twice what was used") {
  TcpBench bench;
  CHECK(bench.transfer(100) == BurstSizes{10, 20, 40, 30});
  CHECK(bench.connection.window_segments() == 80);
  CHECK(bench.connection.idle());
  CHECK_FALSE(bench.connection.is_initial());
}

TEST_CASE("tcp: the window counts segments, and messages that wait share them") {
  TcpBench bench;
  std::uint32_t sent = 0;
  for (int i = 0; i < 30; i++) {
    bench.write(100);
    sent += bench.send();
  }
  CHECK(sent == 10);
  CHECK(bench.connection.unsent_bytes() == 2000);
  CHECK(bench.connection.unacknowledged_bytes() == 3000);
  bench.acknowledge();
  CHECK(bench.rounds() == BurstSizes{2});
  CHECK(bench.completed.size() == 30);
}

TEST_CASE("tcp: thin bursts leave a connection as it was") {
  TcpBench bench;
  for (int i = 0; i < 20; i++) bench.transfer(5);
  CHECK(bench.connection.is_initial());
  CHECK(bench.connection.window_segments() == 10);
  CHECK(bench.connection.may_bypass(4, kSegmentBytes));
  CHECK_FALSE(bench.connection.may_bypass(5, 1));
  bench.transfer(6);
  CHECK(bench.connection.window_segments() == 12);
}

TEST_CASE("tcp: the window halves for each timeout without data") {
  for (const auto& [silence, window] : {std::pair{290ms, 80U}, {310ms, 40U}, {610ms, 20U}, {9000ms, 10U}}) {
    TcpBench bench;
    bench.transfer(100);
    bench.now += silence - kRoundTrip;
    bench.write(1);
    CHECK(bench.connection.window_segments() == window);
  }
}

TEST_CASE("tcp: heartbeats keep the window, also if they bypass the connection") {
  for (const bool bypasses : {false, true}) {
    for (const auto& [period, window] : {std::pair{250ms, 80U}, {350ms, 10U}}) {
      TcpBench bench;
      bench.transfer(100);
      for (int i = 0; i < 20; i++) {
        bench.now += period - kRoundTrip;
        if (bypasses) {
          bench.connection.bypass(bench.now, 0);
          bench.now += kRoundTrip;
        } else {
          bench.transfer(1);
        }
      }
      CHECK(bench.connection.window_segments() == window);
    }
  }
}

TEST_CASE("tcp: HyStart ends slow start at a queue of an eighth of the round trip") {
  NetworkSection options;
  for (const bool hystart : {false, true}) {
    for (const Duration queueing : {12ms, 13ms}) {
      options.hystart = hystart;
      TcpBench bench(options);
      bench.queueing = queueing;
      CHECK(bench.transfer(100).at(2) == (hystart && queueing == 13ms ? 20 : 40));
    }
  }
}

TEST_CASE("tcp: three later segments reveal a loss, and Cubic keeps 70% of the window") {
  TcpBench bench;
  bench.write(kSegmentBytes);
  bench.write(9 * kSegmentBytes);
  bench.send(0b1);
  CHECK(bench.completed.empty());
  bench.acknowledge();
  CHECK(bench.connection.window_segments() == 7);
  CHECK(bench.rounds() == BurstSizes{1});
  CHECK(bench.completed == std::vector<std::uint64_t>{1, 2});
  CHECK(bench.metrics.timeouts == 0);
  CHECK(bench.connection.deadline() == kNever);
}

TEST_CASE("tcp: RACK reveals a loss before fewer segments after a quarter of the round trip") {
  TcpBench bench;
  bench.write(2 * kSegmentBytes);
  bench.send(0b1);
  bench.acknowledge();
  CHECK(bench.send() == 0);
  CHECK(bench.expire() == 25ms);
  CHECK(bench.rounds() == BurstSizes{1});
  CHECK(bench.connection.idle());
}

TEST_CASE("tcp: a probe comes first, then timeouts that double up to max_rto, until user_timeout") {
  NetworkSection options;
  options.max_rto = 1s;
  options.user_timeout = 3500ms;
  TcpBench bench(options);
  bench.write(100);
  std::vector<Duration> waits;
  while (bench.alive) {
    CHECK(bench.send(0b1) == 1);
    waits.push_back(bench.expire());
  }
  CHECK(waits == std::vector<Duration>{300ms, 300ms, 600ms, 1s, 1s, 300ms});
  CHECK(bench.connection.window_segments() == 1);
  CHECK(bench.connection.abandon().size() == 1);
}

TEST_CASE("tcp: a full send buffer holds bytes back, with five sixths of it in flight") {
  TcpBench bench(with_buffers(72, 1000));
  CHECK(bench.transfer(250) == BurstSizes{10, 20, 40, 60, 60, 60});
  CHECK(bench.metrics.buffer_wait_us > 0);
  bench.write(100 * kSegmentBytes);
  CHECK(bench.send() == 60);
  CHECK(bench.connection.unsent_bytes() == 40 * kSegmentBytes);
}

TEST_CASE("tcp: a probe frees a send buffer whose acknowledgements were lost") {
  TcpBench bench(with_buffers(6, 1000));
  bench.write(12 * kSegmentBytes);
  CHECK(bench.send() == 5);
  bench.in_flight.front().lost = DropReason::loss;
  bench.acknowledge();
  bench.expire();
  CHECK(bench.rounds() == BurstSizes{1, 5, 2});
  CHECK(bench.completed.size() == 1);
}

TEST_CASE("tcp: a busy receiver closes its window, and each message that it reads opens it") {
  TcpBench bench(with_buffers(1000, 30));
  bench.busy = true;
  for (int i = 0; i < 10; i++) bench.write(10 * kSegmentBytes);
  CHECK(bench.rounds() == BurstSizes{10, 20, 10});  // the message that it is to read next, and 30 segments
  CHECK(bench.connection.deadline() == kNever);
  bench.now += 10s;
  CHECK(bench.connection.window_wait(bench.now) >= 10s);
  bench.connection.note_read(bench.now, 1);
  CHECK(bench.rounds() == BurstSizes{10});
  CHECK(bench.connection.unsent_bytes() == 50 * kSegmentBytes);
}

TEST_CASE("tcp: a receiver that keeps up limits nothing below its largest window") {
  TcpBench roomy(with_buffers(100'000, 100'000)), tight(with_buffers(100'000, 200));
  for (int i = 0; i < 510; i++) {
    roomy.write(5 * kSegmentBytes);
    tight.write(5 * kSegmentBytes);
  }
  CHECK(roomy.rounds() == BurstSizes{10, 20, 40, 80, 160, 320, 640, 1280});
  CHECK(tight.rounds().at(7) == 200);
}

TEST_CASE("tcp: a process that ends leaves the whole messages in its send buffer, and those that it is to spare") {
  using Numbers = std::vector<std::uint64_t>;
  for (const std::uint64_t first_spared : {5U, 6U}) {
    TcpBench bench(with_buffers(60, 1000));
    for (int i = 0; i < 5; i++) bench.write(25 * kSegmentBytes);
    for (int round = 0; round < 2; round++) {
      bench.send();
      bench.acknowledge();
    }

    // The buffer begins after 30 segments, so it ends within the fourth message.
    Numbers withdrawn;
    for (const TcpMessage& message : bench.connection.withdraw_unbuffered(first_spared))
      withdrawn.push_back(message.id.number);
    bench.rounds();
    CHECK(withdrawn == (first_spared == 5 ? Numbers{4} : Numbers{4, 5}));
    CHECK(bench.completed == (first_spared == 5 ? Numbers{1, 2, 3, 5} : Numbers{1, 2, 3}));
    CHECK(bench.metrics.segments == 25 * bench.completed.size());
    CHECK(bench.connection.may_bypass(0, 1));
  }
}

TEST_CASE("tcp: a withdrawn message that was partly sent is never completed") {
  TcpBench bench(with_buffers(60, 1000));
  bench.write(100 * kSegmentBytes);
  bench.send(0b1);
  CHECK(bench.connection.withdraw_unbuffered(2).size() == 1);

  bench.acknowledge();
  CHECK(bench.rounds() == BurstSizes{1});
  CHECK(bench.completed.empty());
  CHECK(bench.connection.idle());
}

TEST_CASE("tcp: long bursts are clear once all have left the core links, and none can be overtaken") {
  LongBursts bursts;
  CHECK(bursts.are_clear_at(kStartOfRun));

  bursts.enter();
  bursts.enter();
  bursts.leave(Time(2s));
  CHECK_FALSE(bursts.are_clear_at(Time(3s)));

  bursts.leave(Time(1s));
  CHECK_FALSE(bursts.are_clear_at(Time(1500ms)));
  CHECK(bursts.are_clear_at(Time(2s)));
}

TEST_CASE("tcp: messages behind a burst that was lost in a queue wait until each of its segments has arrived") {
  // Returns how many messages a burst of the segments [first, end) releases. A new burst completes one message.
  Reassembly reassembly;
  const auto released = [&](std::uint64_t first, std::uint64_t end, Burst burst) {
    burst.range = {first * kSegmentBytes, end * kSegmentBytes};
    burst.segments = static_cast<std::uint16_t>(end - first);
    if (!burst.retransmission) burst.messages.push_back({.id = {}, .body = {}, .end = burst.range.end});
    reassembly.accept(burst);
    return burst.messages.size();
  };

  CHECK(released(2, 5, {.is_cut = true}) == 0);
  CHECK(released(0, 2, {}) == 1);
  CHECK(released(5, 6, {}) == 0);
  CHECK(released(2, 5, {.retransmission = true, .is_cut = true}) == 0);
  CHECK(released(2, 5, {.lost_segments = 0b010, .retransmission = true}) == 0);
  CHECK(reassembly.waiting_messages() == 2);
  CHECK(released(3, 4, {.retransmission = true}) == 2);
  CHECK_FALSE(reassembly.has_gap());
}

}  // namespace
}  // namespace conclave
