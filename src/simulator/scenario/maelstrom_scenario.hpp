// The scenario that a test on Maelstrom's command line stands for.
//
// A test sets the nodes up, loads them under faults, and then lets them recover before the final reads:
//
//   - Each node starts at its own seeded time and gets `init`, and in the broadcast workload `topology` once. If the
//     setup of a node fails, no operation starts.
//   - The clients run operations, and the first fault of each nemesis starts. `--rate 0` leaves the operations out, so
//     the test fails as untested.
//   - All faults end. Workloads with final reads then read at every client. The clients of sets and counters also read
//     the nodes that have no client.
//   - The run ends with the last reply.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct MaelstromTest {
  std::string workload;
  std::vector<std::string> program;  ///< the absolute path of the file, and its arguments
  std::uint32_t nodes = 5;
  std::uint32_t first = 0;         ///< number of the first node
  std::vector<std::string> names;  ///< names that the nodes have instead of numbers
  std::uint32_t clients = 5;
  double rate = 5;  ///< operations per second
  double time_limit_s = 60;
  double latency_ms = 0;
  std::string latency_shape = "constant";
  std::string topology = "grid";
  std::vector<std::string> consistency{"strict-serializable"};
  double available = 0;  ///< share of operations that must succeed
  std::vector<std::string> faults;
  double interval_s = 10;     ///< the mean length of a fault, and of the time until the next one
  std::string disk = "kept";  ///< what happens to a node's files after a kill
  unsigned keys = 10;
  unsigned operations_most = 4;
  unsigned writes_per_key = 16;
  std::uint64_t seed = 1;
};

std::vector<std::string> maelstrom_workloads();
/// Returns the names that --nemesis accepts.
std::vector<std::string> maelstrom_faults();
/// The rule of the link faults that the nemesis creates; empty if it creates behaviours.
std::string_view maelstrom_link_rule(std::string_view fault);
/// Returns the scenario in YAML. Requires that the workload and the faults are among the names above.
std::string maelstrom_scenario(const MaelstromTest& test);

}  // namespace conclave
