#include "scenario/maelstrom_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "core/json.hpp"
#include "core/random.hpp"

namespace conclave {

namespace {

/// The checker of each workload.
const std::map<std::string, std::string, std::less<>> kCheckers{{"echo", "echoes"},
                                                                {"unique-ids", "unique_ids"},
                                                                {"broadcast", "set_full"},
                                                                {"g-set", "set_full"},
                                                                {"g-counter", "counter"},
                                                                {"pn-counter", "counter"},
                                                                {"lin-kv", "linearizable"},
                                                                {"kafka", "logs"},
                                                                {"txn-list-append", "transactions"},
                                                                {"txn-rw-register", "transactions"}};

/// From the last operation to the last reads, and for these.
constexpr double kCalm_s = 10, kLastReads_s = 12;

std::string quoted(const std::string& text) {
  return json_line(nlohmann::json(text));
}

std::string duration(double seconds) {
  return fmt::format("{}us", static_cast<std::uint64_t>(seconds * 1e6 + 0.5));
}

std::string members(const std::vector<std::uint32_t>& nodes) {
  std::string all;
  for (const std::uint32_t node : nodes) all += fmt::format("{}\"n[{}]\"", all.empty() ? "" : ", ", node);
  return "[" + all + "]";
}

/// Draws the faults of one test, each a line of `faults` without its times.
class Nemesis {
 public:
  explicit Nemesis(const MaelstromTest& test) : test_(test), draws_(Stream(test.seed, "nemesis")) {}

  /// Faults alternate with peace, each for an evenly drawn time up to twice the interval.
  std::string lines() {
    std::string all;
    for (const std::string& fault : test_.faults)
      for (double now = gap(); now < test_.time_limit_s; now += gap()) {
        const double until = std::min(now + gap(), test_.time_limit_s);
        if (until - now < 1e-3) continue;
        const bool crashes = fault == "kill" || fault == "pause";
        for (const std::string& what : entries(fault))
          all += fmt::format("  - {{ {}, {}: {}, until: {} }}\n", what, crashes && fault == "kill" ? "at" : "from",
                             duration(now), duration(until));
        now = until;
      }
    return all;
  }

 private:
  double gap() { return static_cast<double>(draws_.below(2'000'001)) * 1e-6 * test_.interval_s; }

  std::vector<std::uint32_t> shuffled() {
    std::vector<std::uint32_t> nodes(test_.nodes);
    std::iota(nodes.begin(), nodes.end(), 0u);
    for (std::size_t i = nodes.size(); i > 1; i--) std::swap(nodes[i - 1], nodes[draws_.below(i)]);
    return nodes;
  }

  std::vector<std::string> entries(const std::string& fault) {
    const std::vector<std::uint32_t> nodes = shuffled();
    const std::string one = members({nodes.front()});
    if (fault == "partition") return partition(nodes);
    if (fault == "one-way") return {fmt::format("link: partition, senders: {}, receivers: n", one)};
    if (fault == "loss") return {"link: loss, probability: 30%, between: [n, n]"};
    if (fault == "delay") return {fmt::format("link: slow, by: 500ms, between: [{}, n]", one)};
    if (fault == "reorder") return {"link: reorder, probability: 50%, spread: 200ms, between: [n, n]"};
    if (fault == "duplicate") return {"link: duplicate, probability: 50%, within: 200ms, between: [n, n]"};
    if (fault == "kill") return {fmt::format("behaviour: crash_recover, state: lost, agents: {}", one)};
    return {fmt::format("behaviour: pause, agents: {}", one)};
  }

  /// One node alone, a minority and the others, or a ring in which each sees another majority.
  std::vector<std::string> partition(const std::vector<std::uint32_t>& nodes) {
    const std::size_t n = nodes.size();
    if (n < 2) return {};
    const std::uint64_t kind = draws_.below(n >= 4 ? 3 : 2);
    if (kind == 2) {
      std::vector<std::string> ring;
      const std::size_t reach = n / 4 + (n % 4 != 0);  // neighbours on each side that it sees
      for (std::size_t i = 0; i < n; i++) {
        std::vector<std::uint32_t> unseen;
        for (std::size_t k = reach + 1; k + reach < n; k++) unseen.push_back(nodes[(i + k) % n]);
        if (!unseen.empty())
          ring.push_back(
              fmt::format("link: partition, senders: {}, receivers: {}", members({nodes[i]}), members(unseen)));
      }
      return ring;
    }
    const auto cut = nodes.begin() + static_cast<std::ptrdiff_t>(kind == 0 ? 1 : std::max<std::size_t>(1, (n - 1) / 2));
    return {
        fmt::format("link: partition, between: [{}, {}]", members({nodes.begin(), cut}), members({cut, nodes.end()}))};
  }

  const MaelstromTest& test_;
  Random draws_;
};

std::string links(const MaelstromTest& test) {
  constexpr const char* kServers = "[n, lin-kv, seq-kv, lww-kv, lin-tso]";
  const double mean_ms = test.latency_ms > 0 ? test.latency_ms : 0.4;
  if (test.latency_shape == "constant" && test.latency_ms > 0) return {};
  return fmt::format("  - {{ link: jitter, distribution: {}, mean: {}, senders: {}, receivers: {} }}\n",
                     test.latency_shape == "constant" ? "uniform" : test.latency_shape, duration(mean_ms * 1e-3),
                     kServers, kServers);
}

std::string checks(const MaelstromTest& test) {
  const std::string work = test.available > 0
                               ? fmt::format("{{ operations: {{ available: {:.6g}% }} }}", test.available * 100)
                               : std::string("operations");
  std::string checker = kCheckers.find(test.workload)->second;
  if (checker == "transactions") checker = fmt::format("{{ transactions: {{ isolation: {} }} }}", test.consistency);
  return fmt::format("[programs, {}, {}]", work, checker);
}

}  // namespace

std::vector<std::string> maelstrom_workloads() {
  std::vector<std::string> names;
  names.reserve(std::size(kCheckers));
  for (const auto& [workload, checker] : kCheckers) names.push_back(workload);
  return names;
}

std::vector<std::string> maelstrom_faults() {
  return {"partition", "one-way", "loss", "delay", "reorder", "duplicate", "kill", "pause"};
}

std::string maelstrom_scenario(const MaelstromTest& test) {
  const bool constant = test.latency_shape == "constant" && test.latency_ms > 0;
  std::string program, hosts;
  for (const std::string& word : test.program) program += (program.empty() ? "" : ", ") + quoted(word);
  for (std::uint32_t i = 0; i < test.nodes; i++) hosts += fmt::format("{}host-{}", hosts.empty() ? "" : ", ", i);
  std::string out = fmt::format("title: {}\nseed: {}\n", quoted(test.workload + " with " + test.program[0]), test.seed);
  out += fmt::format("platform: {{ star: {{ hosts: {}, latency: {} }} }}\nagents:\n", test.nodes + 1,
                     constant ? duration(test.latency_ms * 0.5e-3) : "50us");
  out += fmt::format(
      "  - {{ group: n, count: {}, program: [{}], speaks: maelstrom, hosts: [{}], "
      "maelstrom: {{ first: {} }} }}\n",
      test.nodes, program, hosts, test.first);
  out += fmt::format(
      "  - group: c\n    count: {}\n    stack: [maelstrom_client]\n    hosts: [{}]\n    maelstrom_client: {{ workload: "
      "{}, first: {}, rate: {}, time_limit: {}, calm: {}, topology: {}, keys: {}, operations_most: {}, "
      "writes_per_key: {} }}\n",
      test.clients, hosts, test.workload, test.first, test.rate, duration(test.time_limit_s), duration(kCalm_s),
      test.topology, test.keys, test.operations_most, test.writes_per_key);
  for (const auto& [service, what] :
       {std::pair("lin-kv", "maelstrom_kv: { consistency: linearizable }"),
        std::pair("seq-kv", "maelstrom_kv: { consistency: sequential }"),
        std::pair("lww-kv", "maelstrom_kv: { consistency: last_write_wins }"), std::pair("lin-tso", "")}) {
    const std::string stack = *what ? "maelstrom_kv" : "maelstrom_tso";
    out += fmt::format("  - {{ group: {}, count: 1, stack: [{}], hosts: [host-{}]{}{} }}\n", service, stack, test.nodes,
                       *what ? ", " : "", what);
  }
  const std::string faults = links(test) + Nemesis(test).lines();
  if (!faults.empty()) out += "faults:\n" + faults;
  out += fmt::format("heal_at: {}\nstop_at: {}\nchecks: {}\n", duration(test.time_limit_s),
                     duration(test.time_limit_s + kCalm_s + kLastReads_s), checks(test));
  return out;
}

}  // namespace conclave
