// Rows of many agents.

#include <future>

#include "performance/bench/bench.hpp"
#include "performance/bench/loops.hpp"
#include "performance/bench/play.hpp"

namespace conclave::bench {

namespace {

Measurement gossip() {
  return play(
             "platform: { star: { hosts: 100000, latency: 500us, spread: 1ns } }\n"
             "agents: [ { group: peer, count: 100000, stack: [bench_gossip], bench_gossip: { rumours: 4 } } ]\n")
      .messages();
}

/// From the text of the scenario to the end of the run.
Measurement idle() {
  const Stopwatch all;
  const Played played = play(
      "platform: { star: { hosts: 1000 } }\n"
      "agents: [ { group: sleeper, count: 1000000, stack: [bench_idle] } ]\n");
  return {all.seconds(), static_cast<double>(played.result.events)};
}

/// One request. Replicas that the network has kept from deciding are helped by the others, until all have.
Measurement faulty_decision(unsigned threads) {
  return play(
             "platform: { star: { hosts: 10001, latency: 500us, spread: 1ns } }\n"
             "crypto: { signatures: modelled }\n"
             "agents:\n"
             "  - { group: replica, count: 10000, stack: [pbft] }\n"
             "  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }\n"
             "faults:\n"
             "  - { link: loss, probability: 1% }\n"
             "  - { link: jitter, mean: 500us }\n"
             "heal_at: 300ms\n"
             "checks: [agreement, validity, integrity, progress]\n",
             {}, threads)
      .messages();
}

/// The same platform and the same weather.
Measurement bare_decision() {
  return decision_by_windows({.agents = 10'000, .serialisation_ns = 1280, .spread_ns = 1},
                             {.lost_in_1024 = 10, .late_most_ns = 1'000'000});
}

constexpr const char* kManyReplicas = "one PBFT decision, n = 10 000, each message with its own loss and jitter";

/// What the machine's second core is worth: the time for each of two runs that share nothing, and happen at once.
Measurement side_by_side() {
  auto other = std::async(std::launch::async, [] { return measure_apart(kManyReplicas, "conclave"); });
  const Measurement one = measure_apart(kManyReplicas, "conclave"), two = other.get();
  return {one.work / (one.rate() + two.rate()), one.work};
}

Row many_replicas() {
  const auto of_machine = [](const Medians& medians) { return medians[0].seconds / medians[3].seconds; };
  const auto speedup = [](const Medians& medians) { return medians[0].seconds / medians[2].seconds; };
  return {
      .title = kManyReplicas,
      .counts = "messages",
      .cases = {{"conclave", [] { return faulty_decision(1); }},
                {"bare windows", bare_decision},
                {"two threads", [] { return faulty_decision(2); }},
                {"two processes at once, each run", side_by_side}},
      .targets =
          {times_the_time(1, kNoAim), as_guard(within_mebibytes(360)),
           as_guard({.against = 2, .sense = Target::Sense::at_least, .limit = 1.4, .unit = "×", .figure = speedup}),
           as_guard({.against = 3, .sense = Target::Sense::at_least, .limit = 1.4, .unit = "×", .figure = of_machine})},
      .repeats = 5,
      .alike = 0.02};
}

}  // namespace

std::vector<Row> scale_rows() {
  return {{.title = "100 000 agents gossiping to random receivers",
           .counts = "messages",
           .cases = {{"conclave", gossip}},
           .targets = {{.against = 0,
                        .sense = Target::Sense::at_least,
                        .limit = kNoAim,
                        .unit = "M/s",
                        .figure = [](const Medians& medians) { return medians[0].rate() / 1e6; }}}},
          {.title = "1 000 000 idle agents on 1 000 hosts, with set-up",
           .counts = "agents",
           .cases = {{"conclave", idle}},
           .targets = {{.against = 0,
                        .sense = Target::Sense::at_most,
                        .limit = 2,
                        .unit = "GiB",
                        .figure = [](const Medians& medians) { return medians[0].peak_mib / 1024; }}},
           .repeats = 3},
          many_replicas()};
}

}  // namespace conclave::bench
