// Rows for large messages: the CPU time of a whole run against that of the same scenario with packets, and against
// SimGrid's flows.

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

namespace conclave::bench {

namespace {

constexpr std::string_view kStar = "platform: { star: { latency: 10ms, bandwidth: 1Gbps } }\n";
constexpr std::string_view kSharedHosts = "platform: { star: { latency: 10ms, bandwidth: 1Gbps, hosts: 75 } }\n";
constexpr std::string_view kRegions =
    "platform: { regions: { names: [a, b, c, d], bandwidth: 1Gbps, round_trips: [[4ms, 64ms, 112ms, 148ms],\n"
    "  [64ms, 4ms, 172ms, 108ms], [112ms, 172ms, 4ms, 246ms], [148ms, 108ms, 246ms, 4ms]] } }\n";

/// The CPU time of a run on one thread without a trace. A failed check fails the row.
Case run_of_text(std::string name, const std::string& scenario, bool counts_messages = false) {
  return {std::move(name), [scenario, counts_messages] {
            const conclave::Scratch scratch;
            const std::string file = scratch.path() / "scenario.yaml", out = scratch.path() / "run";
            std::ofstream(file) << scenario;
            Measurement measured =
                cpu_time_of({CONCLAVE_PROGRAM, "run", file, "--threads", "1", "--no-trace", "--out", out});
            const auto metrics = nlohmann::json::parse(std::ifstream(out + "/metrics.json"));
            measured.work = counts_messages ? metrics.at("messages_sent").get<double>() : 1;
            return measured;
          }};
}

/// `setting` has the sections that both scenarios have in common.
Row against(std::string_view title, std::string_view setting, const std::string& ours, std::string other_name,
            const std::string& other, Target target) {
  return {.title = fmt::format("large/{}", title),
          .counts = "runs",
          .cases = {run_of_text("conclave", fmt::format("{}{}", setting, ours)),
                    run_of_text(std::move(other_name), fmt::format("{}{}", setting, other))},
          .targets = {std::move(target)},
          .repeats = 3};
}

Row against_packets(std::string_view title, std::string_view setting, const std::string& large,
                    const std::string& packets, double limit) {
  return against(title, setting, large, "packets", packets, times_the_time(1, limit));
}

std::string all_to_all(std::uint32_t peers, std::string_view workload) {
  return fmt::format(
      "agents: [{{ group: peer, count: {}, stack: [traffic], traffic: {{ pattern: all }}, workload: {{ {} }} }}]\n",
      peers, workload);
}

Row simultaneous(std::string_view name, std::string_view setting, double limit) {
  return against_packets(fmt::format("{}: 300 peers broadcast 100 kB at once", name), setting,
                         all_to_all(300, "requests: 4, every: 10s, payload: 100kB"),
                         all_to_all(300, "requests: 4, every: 10s, payload: 1kB"), limit);
}

Row irregular(std::string_view name, std::string_view setting, double limit) {
  const std::string arrivals = "requests: 1, arrivals: poisson, every: 3s, ";
  return against_packets(
      fmt::format("{}: 300 broadcasts with random starts and sizes", name), setting,
      all_to_all(300, arrivals + "payload: 2MB, sizes: { distribution: lognormal, shape: 1, cap: 20MB }"),
      all_to_all(300, arrivals + "payload: 1kB"), limit);
}

std::string gossip(std::string_view payload) {
  return fmt::format(
      "agents: [{{ group: peer, count: 1000, stack: [gossipsub, gossip_peer], overlay: {{ k_out: {{ k: 10 }} }},\n"
      "           gossip_peer: {{ messages: 20, start: 2s, every: 1s, payload: {} }} }}]\n",
      payload);
}

std::string reliable_unicasts(std::string_view payload) {
  return fmt::format(
      "faults: [{{ link: loss, probability: 1% }}]\n"
      "agents: [{{ group: peer, count: 1000, stack: [exactly_once, fifo, traffic], traffic: {{ pattern: random }},\n"
      "           workload: {{ requests: 100, every: 10ms, payload: {} }} }}]\n",
      payload);
}

/// The tables of 140 robots fit into a packet, and those of 170 do not. So the row compares the time for a message.
Row cbba_row() {
  const auto robots = [](std::string name, std::uint32_t count) {
    const std::string scenario = fmt::format(
        "{}agents: [{{ group: robot, count: {}, stack: [cbba], cbba: {{ tasks: 20 }} }}]\n"
        "faults: [{{ link: loss, probability: 1% }}, {{ link: reorder, probability: 10%, spread: 20ms }},\n"
        "         {{ behaviour: silent, agents: robot, count: 10% }}]\n",
        kStar, count);
    return run_of_text(std::move(name), scenario, true);
  };
  return {.title = "large/cbba: tables just above a packet",
          .counts = "messages",
          .cases = {robots("conclave", 170), robots("packets", 140)},
          .targets = {times_faster(1, 1 / 2.2)},
          .repeats = 3,
          .alike = 1};
}

Row flows_row() {
  const std::string peers = all_to_all(150, "requests: 4, every: 10s, payload: 1MB");
  Row row = against("flows: 150 peers broadcast 1 MB at once", kStar, peers, "SimGrid's flows",
                    peers + "network: { model: flow }\n", times_faster(1, 100));
  row.repeats = 1;
  return row;
}

Row priority_of_votes_row() {
  const std::string pbft =
      "agents: [{ group: replica, count: 1000, stack: [pbft] },\n"
      "         { group: client, stack: [consensus_client], workload: { requests: 2, every: 20s, payload: 256B } }]\n";
  return against("priority_of_votes: 1000 PBFT replicas", kStar,
                 pbft + "messages: [{ when: { role: vote }, priority: 1 }]\n", "no priority", pbft,
                 times_the_time(1, 1.5));
}

}  // namespace

std::vector<Row> large_message_rows() {
  const auto star_with = [](std::string_view section) { return fmt::format("{}{}\n", kStar, section); };
  return {
      simultaneous("star", kStar, 1.5),
      simultaneous("limit", star_with("faults: [{ link: bandwidth, agents: 'peer[0..29]', limit: 200Mbps }]"), 1.5),
      simultaneous("priority", star_with("messages: [{ when: { fields: { number: 2 } }, priority: 1 }]"), 1.5),
      // The outage loses packets too. Otherwise only one case would pay for the surveys of work that stays open.
      simultaneous("outage", star_with("outages: [{ host: host-7, at: 10005ms, until: 11s }]\nchecks: []"), 1.5),
      simultaneous("regions", kRegions, 2.5), simultaneous("shared_hosts", kSharedHosts, 2.5),
      irregular("irregular", kStar, 2.5), irregular("irregular_shared_hosts", kSharedHosts, 5),
      against_packets("gossipsub: 1000 peers, 128 kB", "platform: { star: { latency: 10ms, bandwidth: 100Mbps } }\n",
                      gossip("128kB"), gossip("1kB"), 3),
      against_packets("reliable: 1000 peers, 10 kB", kStar, reliable_unicasts("10kB"), reliable_unicasts("1kB"), 1.8),
      cbba_row(), flows_row(), priority_of_votes_row()};
}

}  // namespace conclave::bench
