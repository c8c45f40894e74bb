// What an agent can learn about its own link: View::backlog(), View::queued_bytes() and Outbox::set_timer_after_send().

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "unit/runs/stage.hpp"

namespace conclave::stage {
namespace {

using namespace std::chrono_literals;

/// One byte takes one microsecond.
std::string buffer_scenario(std::string_view more, std::string_view network = "") {
  return fmt::format(
      "network: {{ header: 0B{} }}\nplatform: {{ star: {{ hosts: 5, latency: 1ms, bandwidth: 8Mbps }} }}\n"
      "agents: [{{ group: g, count: 5, stack: [test_actor] }}]\n{}\n",
      network, more);
}

/// Agent 0 sets a timer of 80 ms and then broadcasts to four others. Returns when its timers fire, in microseconds.
std::string retry_times(const std::string& yaml, std::uint32_t bytes, unsigned threads = 1) {
  return in_child([&] {
    const auto act = [&](const View& view, const Input& input, Outbox& out) {
      if (index(view.self) != 0 || !std::holds_alternative<Start>(input)) return;
      out.set_timer_after_send({.name = 1}, 80ms);
      out.set_timer_after_send({.name = 2}, 1ms);
      out.broadcast(view.peers, parcel(bytes));
      out.cancel_timer({.name = 2});
    };
    std::string times;
    for (const Event& event : play(yaml, act, {}, threads).of(EventKind::timer, 0))
      times += fmt::format("{}us", nanoseconds(event.time) / 1000);
    return times;
  });
}

TEST_CASE("a timer set after sending starts when the step's messages have left") {
  CHECK(retry_times(buffer_scenario("executor: exact"), 100'000) == "470000us");  // 400 ms, and 7/8 of 80 ms
  CHECK(retry_times(buffer_scenario("executor: windowed"), 100'000) == "470000us");
  CHECK(retry_times(buffer_scenario("executor: windowed"), 100'000, 2) == "470000us");
  CHECK(retry_times(buffer_scenario("", ", model: flow"), 100'000) == "470000us");
  CHECK(retry_times(buffer_scenario("faults: [{ link: bandwidth, limit: 4Mbps }]"), 100'000) == "870000us");
  CHECK(retry_times(buffer_scenario("faults: [{ behaviour: twins, agents: \"g[0]\" }]"), 100'000)
            .starts_with("470000us470000us"));
}

TEST_CASE("a timer set after sending ignores a short wait") {
  CHECK(retry_times(buffer_scenario(""), 2'500) == "80000us");
  CHECK(retry_times(buffer_scenario(""), 2'501) == "80004us");
}

TEST_CASE("the send buffer includes the sender's queue at a slower link behind its own") {
  const std::string yaml = R"(
network: { header: 0B }
platform:
  regions: { names: [a, b], round_trips: [[2ms, 20ms], [20ms, 2ms]], hosts: 4, core_bandwidth: 8Mbps }
agents:
  - { group: g, count: 1, stack: [test_actor], hosts: ["a*"] }
  - { group: h, count: 4, stack: [test_actor], hosts: ["b*"] }
)";
  const Recording recording = play(yaml, [](const View& view, const Input& input, Outbox& out) {
    if (index(view.self) != 0 || !std::holds_alternative<Start>(input)) return;
    out.broadcast({agent(1), 4}, parcel(100'000));
    out.set_timer_after_send({}, 0ms);
  });
  CHECK(recording.of(EventKind::timer, 0).at(0).time == Time(400ms));
}

TEST_CASE("the backlog shrinks as the link sends, and is gone after a restart") {
  std::vector<Duration> backlogs;
  play(buffer_scenario("outages: [{ host: host-0, at: 250ms, until: 260ms }]"),
       [&](const View& view, const Input& input, Outbox& out) {
         if (index(view.self) != 0) return;
         backlogs.push_back(view.backlog());
         if (std::holds_alternative<Start>(input)) out.broadcast(view.peers, parcel(100'000));
         if (view.now < Time(200ms)) out.set_timer({}, 100ms);
       });
  CHECK(backlogs == std::vector<Duration>{0ms, 300ms, 200ms, 0ms});
}

/// Agent 0 broadcasts 100 kB, which takes 100 ms for each copy. They share the link. Returns the kB that are queued
/// for agents 1 and 4, every 150 ms.
std::string queued_kilobytes(const std::string& yaml, bool asks_at_start = true) {
  return in_child([&] {
    std::string answers;
    play(yaml, [&](const View& view, const Input& input, Outbox& out) {
      if (index(view.self) != 0) return;
      const bool starts = std::holds_alternative<Start>(input);
      if (asks_at_start || !starts)
        answers += fmt::format("{}/{} ", view.queued_bytes(agent(1)) / 1000, view.queued_bytes(agent(4)) / 1000);
      if (starts) out.broadcast(view.peers, parcel(100'000));
      if (view.now < Time(400ms)) out.set_timer({}, 150ms);
    });
    return answers;
  });
}

TEST_CASE("an agent can ask what is still queued for one peer") {
  for (const std::string_view executor : {"executor: exact", "executor: windowed"}) {
    CHECK(queued_kilobytes(buffer_scenario(executor)) == "0/0 62/62 25/25 0/0 ");
    CHECK(queued_kilobytes(buffer_scenario(executor, ", transport: tcp, initial_window: 100")) ==
          "0/0 0/100 0/100 0/0 ");
  }
  CHECK(queued_kilobytes(buffer_scenario("faults: [{ link: partition, agents: \"g[4]\" }]\nstop_at: 1s",
                                         ", transport: tcp, initial_window: 100")) == "0/0 0/100 0/100 0/100 ");
  CHECK(queued_kilobytes(buffer_scenario("outages: [{ host: host-0, at: 250ms, until: 260ms }]")) ==
        "0/0 62/62 0/0 0/0 ");
}

TEST_CASE("the flows that wait when an agent first asks count for every peer") {
  CHECK(queued_kilobytes(buffer_scenario("", ", model: flow"), false) == "250/250 250/250 0/0 ");
}

}  // namespace
}  // namespace conclave::stage
