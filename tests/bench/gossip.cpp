// Rows for GossipSub and SWIM. Each case is the CPU time and the peak memory of a whole `conclave run`, so it includes
// loading, the overlay, checkers, outcomes and the run folder.

#include <fmt/core.h>

#include <fstream>
#include <limits>
#include <nlohmann/json.hpp>

#include "bench/bench.hpp"
#include "bench/process.hpp"
#include "process/scratch.hpp"

namespace conclave::bench {

namespace {

/// The title of the row in scale.cpp. It measures the event loop alone.
constexpr const char* kPlainGossip = "100 000 agents gossiping to random receivers";

/// One thread and no trace. The work is the number of delivered messages. A failed check fails the row.
Measurement messages_of_run(std::string_view scenario, const std::vector<std::string>& settings = {}) {
  const conclave::Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  const std::string file = fmt::format("{}/tests/bench/scenarios/{}.yaml", CONCLAVE_SOURCE_DIR, scenario);
  std::vector<std::string> command{CONCLAVE_PROGRAM, "run", file, "--threads", "1", "--no-trace", "--out", folder};
  for (const std::string& setting : settings) command.insert(command.end(), {"--set", setting});
  Measurement measured = cpu_time_of(command);
  measured.work = nlohmann::json::parse(std::ifstream(folder / "metrics.json")).at("messages_delivered").get<double>();
  return measured;
}

Measurement gossipsub(std::uint32_t peers) {
  return messages_of_run("gossipsub",
                         {fmt::format("agents.peer.count={}", peers), fmt::format("platform.star.hosts={}", peers)});
}

/// A quantity of the first case may be at most `limit` times that of case `other`.
Target grows_at_most(std::size_t other, double limit, std::string unit, double Measurement::*quantity) {
  return {.against = other,
          .sense = Target::Sense::at_most,
          .limit = limit,
          .unit = std::move(unit),
          .figure = [=](const Medians& medians) { return medians[0].*quantity / medians[other].*quantity; }};
}

}  // namespace

std::vector<Row> gossip_rows() {
  Target per_message = times_the_time(2, 5);
  per_message.unit = "× per message";
  return {{.title = "gossip/gossipsub: 100 000 peers, ten messages",
           .counts = "messages",
           .cases = {{"conclave", [] { return gossipsub(100'000); }},
                     {"10 000 peers", [] { return gossipsub(10'000); }},
                     {"plain gossip, 100 000 agents", [] { return measure_apart(kPlainGossip, "conclave"); }}},
           .targets = {within_mebibytes(4096), per_message, grows_at_most(1, 15, "× the time", &Measurement::seconds),
                       grows_at_most(1, 15, "× the memory", &Measurement::peak_mib)},
           .repeats = 3,
           .alike = std::numeric_limits<double>::infinity()},
          {.title = "gossip/swim: 5000 members",
           .counts = "messages",
           .cases = {{"conclave", [] { return messages_of_run("swim_5000"); }}},
           .targets = {within_mebibytes(2048)},
           .repeats = 1}};
}

}  // namespace conclave::bench
