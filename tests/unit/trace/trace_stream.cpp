// The stream of events is told in one order, whatever the order in which the engine noted it.

#include <doctest/doctest.h>

#include <algorithm>
#include <stdexcept>
#include <tuple>

#include "core/faults/fault_events.hpp"
#include "core/random.hpp"
#include "simulator/trace/event_stream.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;
using Place = std::tuple<Time, AgentId, std::uint64_t>;

struct Listener final : Observer {
  std::vector<Place> told;
  EventKinds interests() const override { return {EventKind::requested}; }
  void observe(const Event& event) override { told.emplace_back(event.time, event.agent, event.number); }
};

/// What is told of 40 agents that each have 300 events, one after the other, at whole multiples of `grain`; every
/// `settled` of the time everything before it is told.
std::vector<Place> told(Duration grain, std::uint64_t steps_most, Duration settled, bool aside = false) {
  constexpr std::uint32_t kAgents = 40, kEvents = 300;
  Listener listener;
  EventStream stream;
  stream.subscribe(listener);
  TellerThread thread(stream.teller());
  if (aside) stream.tell_on(thread);
  std::vector<EventLog> logs(kAgents);
  std::vector<Time> clocks(kAgents);
  Random random(Stream(7, "events"));
  bool over = false;
  for (Time until = Time(settled); !over; until += settled) {
    over = true;
    for (std::uint32_t i = 0; i < kAgents; i++) {
      while (logs[i].events < kEvents && clocks[i] < until) {
        clocks[i] += grain * static_cast<std::int64_t>(random.below(steps_most + 1));  // the last may lie beyond
        stream.requested(logs[i], agent(i), clocks[i], 0);
      }
      over = over && logs[i].events == kEvents;
    }
    stream.settle(over ? kNever : until);
  }
  thread.finish();
  return listener.told;
}

void check_order(const std::vector<Place>& told) {
  CHECK(told.size() == 12'000);
  CHECK(std::is_sorted(told.begin(), told.end()));
  CHECK(std::adjacent_find(told.begin(), told.end()) == told.end());
}

}  // namespace

TEST_CASE("events are told by time, then by agent, then by number") {
  SUBCASE("close together") {
    check_order(told(1ns, 2000, 100us));
  }
  SUBCASE("many at one instant") {
    check_order(told(10us, 2, 100us));
  }
  SUBCASE("all at once") {
    check_order(told(1ns, 0, 100us));
  }
  SUBCASE("hours apart") {
    check_order(told(1ns, 3'600'000'000'000, 100h));
  }
  SUBCASE("hours apart and close together") {
    check_order(told(1h, 1, 100h));
  }
}

TEST_CASE("messages that an agent was given in a run are told as they were, however large their numbers") {
  struct Reader final : Observer {
    std::vector<Event> told;
    EventKinds interests() const override { return {EventKind::delivered}; }
    void observe(const Event& event) override { told.push_back(event); }
  } reader;
  EventStream stream;
  stream.subscribe(reader);
  EventLog log;
  const std::vector<Delivery> run{
      {Time(5ns), agent(1), 7, 3ns}, {Time(3h), agent(2), UINT64_MAX, 2h}, {Time(4h), agent(3), 8, 1ns}};
  const RecordType* const type = nullptr;
  const auto nth = [&](std::size_t i) { return run[i]; };
  stream.keep_run(log, agent(9), run.size(), nth, [&](std::size_t) { return type; });
  DurationHistogram latencies;
  EventStream::delivered(log, run.size(), nth, latencies);
  CHECK(latencies.count() == 3);
  CHECK(latencies.least() == 1ns);
  CHECK(latencies.percentile(50) == 3ns);
  CHECK(latencies.most() == 2h);
  CHECK(latencies.mean() == 40min + 1ns);
  stream.settle(Time(4h));
  CHECK(reader.told.size() == 2);
  stream.settle(kNever);
  CHECK(log.events == 3);
  REQUIRE(reader.told.size() == 3);
  for (std::size_t i = 0; i < run.size(); i++) {
    CHECK(reader.told[i].time == run[i].time);
    CHECK(reader.told[i].agent == agent(9));
    CHECK(reader.told[i].number == i);
    CHECK(reader.told[i].peer == run[i].from);
    CHECK(reader.told[i].message == run[i].message);
    CHECK(reader.told[i].amount == static_cast<std::uint64_t>(run[i].latency.count()));
  }
}

TEST_CASE("many events of one instant ask for few calls of settle()") {
  Listener listener;
  EventStream stream;
  stream.subscribe(listener);
  EventLog log;
  int calls = 0;
  for (int i = 0; i < 100'000; i++) {
    stream.requested(log, agent(0), kStartOfRun, 0);
    if (stream.crowded()) stream.settle(kStartOfRun), calls++;
  }
  stream.settle(kNever);
  CHECK(listener.told.size() == 100'000);
  CHECK(calls <= 12);
}

TEST_CASE("large records wait in smaller batches than small ones") {
  struct Reader final : Observer {
    EventKinds interests() const override { return {EventKind::emitted}; }
    void observe(const Event&) override {}
  };
  const auto batch_of = [](std::size_t bytes) {
    Reader reader;
    EventStream stream;
    stream.subscribe(reader);
    EventLog log;
    while (!stream.crowded())
      stream.emitted(log, agent(0), kStartOfRun, share(FaultInjected{.what = std::string(bytes, 'x')}));
    return log.events;
  };

  CHECK(batch_of(10) > 1000);
  CHECK(batch_of(100'000) < 200);
}

TEST_CASE("what is told on a thread of its own is the same") {
  const auto here = told(1ns, 2000, 200us), aside = told(1ns, 2000, 200us, true);
  CHECK(here == aside);
}

TEST_CASE("what an observer throws on the thread of the teller reaches who waits for it") {
  struct Full final : Observer {
    EventKinds interests() const override { return {EventKind::requested}; }
    void observe(const Event&) override { throw std::runtime_error("the disk is full"); }
  } full;
  EventStream stream;
  stream.subscribe(full);
  TellerThread thread(stream.teller());
  stream.tell_on(thread);
  EventLog log;
  for (std::uint64_t i = 0; i < 10'000; i++) stream.requested(log, agent(0), Time(Duration(i)), i);
  stream.settle(kNever);
  CHECK_THROWS_WITH(thread.finish(), "the disk is full");
  thread.finish();  // once
}

}  // namespace conclave
