// Faults meet a message when it leaves and while it arrives, not when it is queued.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cmath>

#include "unit/runs/stage.hpp"

namespace conclave::stage {
namespace {

using namespace std::chrono_literals;

/// 1 MB takes 0.8 s.
std::string upload_scenario(std::string_view more, std::string_view network = "") {
  return fmt::format(
      "network: {{ header: 0B{} }}\nplatform: {{ star: {{ hosts: 101, latency: 500us, bandwidth: 10Mbps }} }}\n"
      "agents: [{{ group: g, count: 101, stack: [test_actor] }}]\n{}\n",
      network, more);
}

/// Agent 0 sends this many messages to agent 1 at the start.
Act upload(std::uint32_t messages, std::uint32_t bytes) {
  return [=](const View& view, const Input& input, Outbox& out) {
    if (index(view.self) != 0 || !std::holds_alternative<Start>(input)) return;
    for (std::uint32_t i = 0; i < messages; i++) out.send(agent(1), parcel(bytes));
  };
}

void broadcast_megabyte(const View& view, const Input& input, Outbox& out) {
  if (index(view.self) == 0 && std::holds_alternative<Start>(input)) out.broadcast(view.peers, parcel(1'000'000));
}

/// Runs without observers, as `--no-trace` does: the windowed executor then keeps a broadcast as one object.
std::uint64_t delivered_in(const std::string& yaml, const Act& act) {
  return std::stoull(in_child([&] { return std::to_string(play_unobserved(yaml, act).metrics.messages_delivered); }));
}

TEST_CASE("a partition applies to the messages that leave during it") {
  for (const char* executor : {"exact", "windowed"}) {
    const auto under = [&](std::string_view fault, const Act& act) {
      return delivered_in(upload_scenario(fmt::format("executor: {}\nfaults: [{}]", executor, fault)), act);
    };
    const Act in_a_row = upload(100, 1'000'000);
    CHECK(under("{ link: partition, from: 1s, until: 200s }", in_a_row) == 1);  // the second is cut off half-way
    CHECK(under("{ link: partition, until: 1s }", in_a_row) == 98);
    CHECK(under("{ link: loss, from: 1s, until: 200s }", in_a_row) == 2);  // decided at the first bit

    // The copies of a broadcast share the link, so all of them begin at once.
    CHECK(under("{ link: partition, from: 1s, until: 200s }", broadcast_megabyte) == 0);
    CHECK(under("{ link: partition, until: 1s }", broadcast_megabyte) == 0);
    CHECK(under("{ link: loss, from: 1s, until: 200s }", broadcast_megabyte) == 100);
  }
}

TEST_CASE("a partition interrupts one long message under both network models") {
  for (const char* model : {", model: message", ", model: flow"}) {
    const auto cut_at = [&](std::string_view time) {
      return upload_scenario(fmt::format("faults: [{{ link: partition, from: {} }}]", time), model);
    };
    CHECK(delivered_in(cut_at("1s"), upload(1, 100'000'000)) == 0);
    CHECK(delivered_in(cut_at("80000500us"), upload(1, 100'000'000)) == 1);  // all of it has left
  }
}

TEST_CASE("a partition that begins during a transfer fails it") {
  std::string ends;
  play(upload_scenario("executor: exact\nfaults: [{ link: partition, from: 1s, until: 2s }]"),
       [&](const View& view, const Input& input, Outbox& out) {
         const auto* finished = std::get_if<WorkFinished>(&input);
         if (finished) ends += finished->completed ? "completed " : "failed ";
         if (index(view.self) == 0 && (finished ? finished->key.id == 0 : std::holds_alternative<Start>(input)))
           out.transfer({.id = finished ? 1U : 0U}, agent(1), 10'000'000, parcel(12));
       });
  CHECK(ends == "failed completed ");
}

TEST_CASE("a partition applies to messages that wait for a slow link behind the access link") {
  const std::string yaml = R"(
network: { header: 0B }
platform: { regions: { names: [a, b], round_trips: [[2ms, 20ms], [20ms, 2ms]], core_bandwidth: 10Mbps } }
agents: [{ group: g, count: 2, stack: [test_actor] }]
faults: [{ link: partition, from: 1s }]
)";
  CHECK(delivered_in(yaml, upload(100, 1'000'000)) == 1);
}

TEST_CASE("the event of a delayed message reports the delay that applied when it left") {
  const Recording run =
      play(upload_scenario("executor: windowed\nfaults: [{ link: slow, by: 3ms, from: 1500ms, until: 1700ms }]"),
           upload(3, 1'000'000));
  for (std::uint32_t number = 0; number < 3; number++) {
    const Event event = run.of(EventKind::delivered, 1).at(number);
    const Duration delay = number == 2 ? 3ms : 0ms;  // its first bit leaves at 1.6 s
    CHECK(event.time == Time((number + 1) * 800ms + 1ms + delay));
    CHECK(event.held_back == delay);
  }
}

TEST_CASE("messages that are queued together meet different states of a bursty link") {
  // Each message takes 8 ms and a state lasts 1 ms on average, so about half are lost, each independently.
  const std::uint64_t delivered =
      delivered_in(upload_scenario("faults: [{ link: burst_loss, good: 1ms, bad: 1ms }]"), upload(1000, 10'000));
  CHECK(std::abs(static_cast<double>(delivered) - 500) < 5 * std::sqrt(250.0));
}

TEST_CASE("a message is lost if its receiver is down during the transfer") {
  for (const char* model : {", model: message", ", model: flow"}) {
    const auto down = [&](std::string_view from, std::string_view until) {
      return upload_scenario(fmt::format("outages: [{{ host: host-1, at: {}, until: {} }}]", from, until), model);
    };
    CHECK(delivered_in(down("1s", "7s"), upload(1, 10'000'000)) == 0);
    CHECK(delivered_in(down("9s", "10s"), upload(1, 10'000'000)) == 1);
  }
  // The copy for agent 2 begins to arrive at 1 ms.
  for (const std::string executor : {"exact", "windowed"}) {
    const auto back_at = [&](std::string_view time) {
      return upload_scenario(
          fmt::format("executor: {}\noutages: [{{ host: host-2, at: 100us, until: {} }}]", executor, time));
    };
    CHECK(delivered_in(back_at("1ms"), broadcast_megabyte) == 100);
    CHECK(delivered_in(back_at("2ms"), broadcast_megabyte) == 99);
  }
}

TEST_CASE("overlapping losses are independent") {
  constexpr double kSent = 100'000, kKept = 0.99 * 0.7;
  const std::uint64_t delivered = delivered_in(
      upload_scenario(R"(faults: [{ link: loss, probability: 1% }, { link: loss, probability: 30%, agents: "g[1]" }])"),
      upload(100'000, 12));
  CHECK(std::abs(static_cast<double>(delivered) - kSent * kKept) < 4 * std::sqrt(kSent * kKept * (1 - kKept)));
}

TEST_CASE("a message is lost if either of two partitions cuts it") {
  const std::string faults = R"(faults:
  - { link: partition, agents: "g[0]", from: 800ms, until: 4s }
  - { link: partition, agents: "g[1]", from: 2s, until: 8s })";
  CHECK(delivered_in(upload_scenario(faults), upload(100, 1'000'000)) == 91);
}

TEST_CASE("a paused agent works through its backlog at its usual speed") {
  std::vector<std::pair<std::uint32_t, Time>> handled;
  play(R"(
platform: { star: { hosts: 2 } }
agents:
  - { group: producer, count: 1, stack: [test_actor], workload: { requests: 500, every: 1ms, start: 1s } }
  - { group: consumer, count: 1, stack: [test_actor], handling: 10ms }
faults: [{ behaviour: pause, agents: consumer, from: 500ms, until: 10s }]
)",
       [&](const View& view, const Input& input, Outbox& out) {
         match(
             input,
             [&](const Request& request) {
               out.send(agent(1), parcel(100, static_cast<std::uint32_t>(request.number)));
               out.set_timer({}, 10s);
             },
             [&](const TimerFired&) { out.send(agent(1), parcel(100, 501)); },  // while the backlog drains
             [&](const Message& message) { handled.emplace_back(message.body->as<Parcel>()->label, view.now); });
       });
  REQUIRE(handled.size() == 501);
  for (std::uint32_t i = 0; i < handled.size(); i++) CHECK(handled[i] == std::pair(i + 1, Time(10s + i * 10ms)));
}

}  // namespace
}  // namespace conclave::stage
