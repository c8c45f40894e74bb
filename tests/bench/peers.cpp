// The row that compares Conclave with other simulators on the model of three_phases.hpp. Conclave runs as a new user
// would run it, without flags. Each figure is the CPU time of a whole process.

#include <fmt/core.h>

#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>

#include "bench/process.hpp"
#include "bench/three_phases.hpp"
#include "process/scratch.hpp"

namespace conclave::bench {

namespace {

/// It has Debian's SimPy, and Conclave embeds the same version.
constexpr const char* kPeersPython = "/usr/bin/python3";

Measurement three_phases_in_conclave(std::string_view scenario, int edition) {
  setenv("CONCLAVE_PYTHON", kPeersPython, 1);
  const conclave::Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  Measurement measured = cpu_time_of({CONCLAVE_PROGRAM, "run",
                                      fmt::format("{}/tests/bench/scenarios/{}.yaml", CONCLAVE_SOURCE_DIR, scenario),
                                      "--set", fmt::format("edition={}", edition), "--out", folder});
  measured.work = nlohmann::json::parse(std::ifstream(folder / "metrics.json")).at("messages_delivered").get<double>();
  return measured;
}

Measurement three_phases_in_simpy() {
  std::string printed;
  Measurement measured =
      cpu_time_of({kPeersPython, CONCLAVE_SOURCE_DIR "/tests/bench/python/simpy_three_phases.py"}, &printed);
  const nlohmann::json result = nlohmann::json::parse(printed);
  check_three_phases_latency(result.at("latency").get<double>());
  measured.work = result.at("messages").get<double>();
  return measured;
}

}  // namespace

std::vector<Row> peer_rows() {
  enum Ours : std::size_t { built_in, in_python, built_in_edition_1, in_python_edition_1, first_peer };
  Row row{.title = "peers/three phases: PBFT, edition 2",
          .counts = "messages",
          .cases = {{"PBFT, edition 2", [] { return three_phases_in_conclave("three_phases", 2); }},
                    {"in Python, edition 2", [] { return three_phases_in_conclave("three_phases_python", 2); }},
                    {"PBFT, edition 1", [] { return three_phases_in_conclave("three_phases", 1); }},
                    {"in Python, edition 1", [] { return three_phases_in_conclave("three_phases_python", 1); }},
                    {"SimPy", &three_phases_in_simpy},
                    {"SimGrid actors", &three_phases_in_simgrid}},
          .targets = {},
          .repeats = 3,
          .alike = 0.01};  // PBFT batches a few requests, and sends checkpoints
  for (Case& peer : three_phases_in_ns3()) row.cases.push_back(std::move(peer));
  for (const auto& [ours, aim] : {std::pair{built_in, 5.0}, std::pair{in_python, 2.5}})
    for (std::size_t peer = first_peer; peer < row.cases.size(); peer++)
      row.targets.push_back(case_times_faster(ours, peer, aim));
  row.targets.push_back(as_guard(case_times_faster(built_in_edition_1, first_peer, 0.25)));
  row.targets.push_back(as_guard(case_times_faster(in_python_edition_1, first_peer, 1.2)));
  return {row};
}

}  // namespace conclave::bench
