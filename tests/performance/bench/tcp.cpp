// Rows for `network.transport: tcp`: whole runs against the same scenario without it, and a fan-out against ns-3.

#include <fmt/format.h>

#include "performance/bench/fan_out.hpp"
#include "performance/bench/play.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

namespace conclave::bench {

namespace {

/// The CPU time and the peak memory of a run on one thread without a trace. A failed check fails the row.
Case run_over(const std::string& transport, const std::string& scenario, const std::vector<std::string>& settings) {
  return {transport == "tcp" ? "conclave" : "without TCP", [=] {
            const conclave::Scratch scratch;
            const std::string file = fmt::format("{}/{}", CONCLAVE_SOURCE_DIR, scenario), out = scratch.path() / "run";
            std::vector<std::string> command{CONCLAVE_PROGRAM, "run",   file, "--threads", "1",
                                             "--no-trace",     "--out", out};
            command.insert(command.end(), {"--set", "network.transport=" + transport});
            for (const std::string& setting : settings) command.insert(command.end(), {"--set", setting});
            Measurement measured = cpu_time_of(command);
            measured.work = 1;
            return measured;
          }};
}

Row with_and_without_tcp(std::string title, const std::string& scenario, std::vector<Target> targets,
                         const std::vector<std::string>& settings = {}) {
  return {.title = std::move(title),
          .counts = "runs",
          .cases = {run_over("tcp", scenario, settings), run_over("none", scenario, settings)},
          .targets = std::move(targets),
          .repeats = 3};
}

Row voting_over_tcp(std::string_view name, double limit, const std::string& setting) {
  return with_and_without_tcp(fmt::format("tcp/{}: 200 replicas", name),
                              "tests/performance/bench/scenarios/pbft_200.yaml", {times_the_time(1, limit)}, {setting});
}

Measurement fan_out_over_tcp(const FanOut& fan_out) {
  const Played played =
      play(fmt::format("platform: {{ star: {{ hosts: {0}, latency: {1}ms, bandwidth: {2}Mbps }} }}\n"
                       "network: {{ transport: tcp }}\n"
                       "agents:\n"
                       "  - {{ group: source, count: 1, stack: [traffic], traffic: {{ to: sink, pattern: all }},\n"
                       "      workload: {{ requests: 1, payload: {3}B }} }}\n"
                       "  - {{ group: sink, count: {4}, stack: [traffic] }}\n",
                       fan_out.receivers + 1, fan_out.latency_ms, fan_out.mbit, fan_out.bytes, fan_out.receivers));
  return {played.loop_seconds, static_cast<double>(played.result.metrics.messages_delivered * fan_out.bytes)};
}

Row fan_out_row() {
  const FanOut fan_out;
  Row row{.title = "tcp/fan-out: 4 MB to each of 50 receivers",
          .counts = "bytes",
          .cases = {{"conclave", [=] { return fan_out_over_tcp(fan_out); }}},
          .repeats = 3};
  for (Case& peer : fan_out_by_peers(fan_out)) {
    row.targets.push_back(times_faster(row.cases.size(), 30));
    row.cases.push_back(std::move(peer));
  }
  return row;
}

}  // namespace

std::vector<Row> tcp_rows() {
  return {with_and_without_tcp("tcp/waku: 1000 nodes, 500 kB", "scenarios/published/waku_500kB.yaml",
                               {as_guard(times_the_time(1, 3.4))},
                               {"network.idle_restart=false", "agents.peer.gossipsub.flood_bandwidth=100Mbps"}),
          with_and_without_tcp("tcp/pbft: 3000 replicas", "tests/performance/bench/scenarios/pbft_3000.yaml",
                               {times_the_time(1, 3), within_mebibytes(1024)}),
          with_and_without_tcp("tcp/gossipsub: 100 000 peers", "tests/performance/bench/scenarios/gossipsub.yaml",
                               {within_mebibytes(4096)}),
          with_and_without_tcp("tcp/votes: 1000 replicas in four regions",
                               "tests/performance/bench/scenarios/pbft_regions.yaml", {times_the_time(1, 4)}),
          voting_over_tcp("short_fault", 2,
                          "faults=[{ link: loss, probability: 1%, agents: 'replica[7]', from: 4s, until: 4100ms }]"),
          voting_over_tcp("regions", 4,
                          "platform={ regions: { names: [a, b], round_trips: [[4ms, 40ms], [40ms, 4ms]], "
                          "hosts: 101 } }"),
          voting_over_tcp("loss", 9, "faults=[{ link: loss, probability: 1% }]"),
          fan_out_row()};
}

}  // namespace conclave::bench
