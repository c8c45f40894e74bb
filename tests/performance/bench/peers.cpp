// The rows that compare Conclave with other simulators, on the models of three_phases.hpp and in python/.
// Conclave runs as a new user would run it, without flags. Each figure is the CPU time of a whole process.

#include <fmt/format.h>

#include <cmath>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "performance/bench/process.hpp"
#include "performance/bench/three_phases.hpp"
#include "simulator/process/scratch.hpp"

namespace conclave::bench {

namespace {

/// It has Debian's SimPy, and Conclave embeds the same version.
constexpr const char* kPeersPython = "/usr/bin/python3";

Measurement peer_model_in_conclave(std::string_view scenario, const char* counted = "messages_delivered") {
  setenv("CONCLAVE_PYTHON", kPeersPython, 1);
  unsetenv("PYTHONDONTWRITEBYTECODE");  // SimPy has cached bytecode too
  const conclave::Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  Measurement measured = cpu_time_of(
      {CONCLAVE_PROGRAM, "run",
       fmt::format("{}/tests/performance/bench/scenarios/{}.yaml", CONCLAVE_SOURCE_DIR, scenario), "--out", folder});
  measured.work = nlohmann::json::parse(std::ifstream(folder / "metrics.json")).at(counted).get<double>();
  return measured;
}

Measurement three_phases_in_simpy() {
  std::string printed;
  Measurement measured = cpu_time_of(
      {kPeersPython, CONCLAVE_SOURCE_DIR "/tests/performance/bench/python/simpy_three_phases.py"}, &printed);
  const nlohmann::json result = nlohmann::json::parse(printed);
  check_three_phases_latency(result.at("latency").get<double>());
  measured.work = result.at("messages").get<double>();
  return measured;
}

/// The first argument is a file in python/.
Measurement peer_model_in_simpy(std::vector<std::string> arguments, bool counts_completed = false) {
  arguments.front().insert(0, CONCLAVE_SOURCE_DIR "/tests/performance/bench/python/");
  arguments.insert(arguments.begin(), kPeersPython);
  std::string printed;
  Measurement measured = cpu_time_of(arguments, &printed);
  const nlohmann::json result = nlohmann::json::parse(printed);
  measured.work = result.at("messages").get<double>();
  if (counts_completed) measured.completed = result.at("completed").get<double>();
  return measured;
}

Row quorum_writes_row() {
  return {.title = "peers/quorum writes: coroutines in Python",
          .counts = "messages",
          .cases = {{"coroutines", [] { return peer_model_in_conclave("quorum_writes", "messages_sent"); }},
                    {"SimPy's processes", [] { return peer_model_in_simpy({"simpy_quorum_writes.py"}); }}},
          .targets = {case_times_faster(0, 1, 1.5)},
          .alike = 0.01};  // arrivals and losses are random
}

Row family_row(const std::string& model, double aim) {
  const auto in_simpy = [model] { return peer_model_in_simpy({"simpy_families.py", model}); };
  return {
      .title = fmt::format("peers/{}: 1000 agents", model),
      .counts = "messages",
      .cases = {{"conclave", [model] { return peer_model_in_conclave(model, "messages_sent"); }}, {"SimPy", in_simpy}},
      .targets = {times_faster(1, aim)},
      .alike = 0.02};  // losses are random, and only Conclave repeats a failed contract
}

constexpr double kSameWorkTolerance = 0.02;

/// A scenario in same_work/. Throws unless its messages have the mean size that they have in SimPy.
Measurement same_work_in_conclave(const std::string& model, double mean_bytes) {
  const conclave::Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  Measurement measured = cpu_time_of(
      {CONCLAVE_SAME_WORK_PROGRAM, "run",
       fmt::format("{}/tests/performance/bench/same_work/{}.yaml", CONCLAVE_SOURCE_DIR, model), "--out", folder});
  const auto metrics = nlohmann::ordered_json::parse(std::ifstream(folder / "metrics.json"));
  const auto outcome = nlohmann::json::parse(std::ifstream(folder / "outcome.json"));
  case_state().events = events_in(metrics);
  measured.work = metrics.at("messages_sent").get<double>();
  measured.completed = outcome.at("plain_work").at("completed").get<double>();
  const double bytes = metrics.at("bytes_sent").get<double>() / measured.work;
  if (std::abs(bytes - mean_bytes) > kSameWorkTolerance * mean_bytes)
    throw std::runtime_error(fmt::format("{}: a message has {} bytes; expected {}", model, bytes, mean_bytes));
  return measured;
}

/// Both sides run SimPy's own model. `simpy` is its command, and `aim` the speed relative to it.
Row same_work_row(const std::string& model, double mean_bytes, const std::vector<std::string>& simpy, double aim) {
  return {.title = "same_work/" + model,
          .counts = "messages",
          .cases = {{"conclave", [=] { return same_work_in_conclave(model, mean_bytes); }},
                    {"SimPy", [=] { return peer_model_in_simpy(simpy, /*counts_completed=*/true); }}},
          .targets = {times_faster(1, aim)},
          .alike = kSameWorkTolerance};
}

}  // namespace

std::vector<Row> peer_rows() {
  enum Ours : std::size_t { built_in, in_python, first_peer };
  Row row{.title = "peers/three phases: five replicas",
          .counts = "messages",
          .cases = {{"PBFT", [] { return peer_model_in_conclave("three_phases"); }},
                    {"in Python", [] { return peer_model_in_conclave("three_phases_python"); }},
                    {"SimPy", &three_phases_in_simpy},
                    {"SimGrid actors", &three_phases_in_simgrid}},
          .targets = {},
          .repeats = 3,
          .alike = 0.01};  // PBFT batches a few requests, and sends checkpoints
  for (Case& peer : three_phases_in_ns3()) row.cases.push_back(std::move(peer));
  for (const auto& [ours, aim] : {std::pair{built_in, 5.0}, std::pair{in_python, 3.0}})
    for (std::size_t peer = first_peer; peer < row.cases.size(); peer++)
      row.targets.push_back(case_times_faster(ours, peer, aim));
  Row auction = family_row("contract_net", 2.2);
  auction.targets.push_back(as_guard(within_mebibytes(100)));
  return {row, quorum_writes_row(), auction, family_row("reliable_fifo", 2.5),
          same_work_row("three_phases", ThreePhases::kMessageBytes, {"simpy_three_phases.py"}, 11),
          // Each bidder has a call, a bid and mostly a rejection, and each message of FIFO has an acknowledgement.
          same_work_row("contract_net", (150 + 150 + 50) / 3.0, {"simpy_families.py", "contract_net"}, 6.2),
          same_work_row("reliable_fifo", (300 + 50) / 2.0, {"simpy_families.py", "reliable_fifo"}, 6.3)};
}

}  // namespace conclave::bench
