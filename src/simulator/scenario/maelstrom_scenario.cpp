#include "simulator/scenario/maelstrom_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "core/random.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"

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

/// Maelstrom's recovery period before the final reads.
constexpr double kCalm_s = 10;
/// The longest that setup and the final reads can take, apart from timeouts. A run ends when its clients have finished.
constexpr double kSetup_s = 16, kLastReads_s = 12;

/// The time at which operations and faults start. By then all programs have been launched, and have normally answered
/// `init` and `topology`. With fewer clients than nodes, some topology requests cross the network.
double start_s(const MaelstromTest& test) {
  return 0.02 + 0.001 * std::min(test.nodes, 100u) + (test.clients < test.nodes ? 2e-3 * test.latency_ms : 0);
}

double timeout_s(const MaelstromTest& test) {
  return test.workload == "lin-kv" ? std::max(1.0, test.latency_ms / 100) : 5;
}

/// A client makes its final reads at this many nodes at most, one after the other.
double nodes_per_client(const MaelstromTest& test) {
  return std::ceil(static_cast<double>(test.nodes) / std::max(test.clients, 1u));
}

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

  /// As in Jepsen, the first fault starts with the first operation. Then faults and fault-free periods alternate, and
  /// their lengths are uniform up to twice the interval.
  std::string lines() {
    std::string all;
    const double end = start_s(test_) + test_.time_limit_s;
    for (const std::string& fault : test_.faults)
      for (double now = start_s(test_); now < end - kShortest_s / 2; now += gap()) {
        const double until = std::min(now + gap(), end);
        for (const std::string& what : entries(fault))
          all += fmt::format("  - {{ {}, {}: {}, until: {} }}\n", what, fault == "kill" ? "at" : "from", duration(now),
                             duration(until));
        now = until;
      }
    return all;
  }

 private:
  static constexpr double kShortest_s = 1e-3;

  double gap() { return std::max(kShortest_s, static_cast<double>(draws_.below(2'000'001)) * 1e-6 * test_.interval_s); }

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

  /// Jepsen's four kinds: a ring, or a split that cuts off one node, less than a third, or up to half of them.
  std::vector<std::string> partition(const std::vector<std::uint32_t>& nodes) {
    const std::size_t n = nodes.size();
    if (n < 2) return {};

    const std::uint64_t kind = draws_.below(n > 2 ? 4 : 3);
    if (kind == 3) return ring(nodes);
    const std::size_t minority = kind == 0 ? 1 : kind == 1 ? std::max<std::size_t>(1, (n - 1) / 3) : n / 2;
    const auto cut = nodes.begin() + static_cast<std::ptrdiff_t>(minority);
    return {
        fmt::format("link: partition, between: [{}, {}]", members({nodes.begin(), cut}), members({cut, nodes.end()}))};
  }

  /// Each node hears from a different majority: its nearest neighbours. Requires at least three nodes. With three, a
  /// majority is a node and its predecessor, so links are cut in one direction.
  static std::vector<std::string> ring(const std::vector<std::uint32_t>& nodes) {
    const std::size_t n = nodes.size(), majority = n / 2 + 1;
    const std::size_t behind = majority / 2, ahead = n > 5 ? behind : majority - 1 - behind;

    std::vector<std::string> cuts;
    for (std::size_t i = 0; i < n; i++) {
      std::vector<std::uint32_t> unheard;
      for (std::size_t k = ahead + 1; k + behind < n; k++) unheard.push_back(nodes[(i + k) % n]);
      cuts.push_back(fmt::format("link: partition, senders: {}, receivers: {}", members(unheard), members({nodes[i]})));
    }
    return cuts;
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

  // Without operations, Maelstrom's other checkers have nothing to report.
  if (test.rate == 0 && checker != "set_full" && checker != "counter" && checker != "transactions") return "[programs]";
  if (checker == "transactions")
    checker = fmt::format("{{ transactions: {{ isolation: {} }} }}",
                          join_text(test.consistency, " } }, { transactions: { isolation: "));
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

std::string_view maelstrom_link_rule(std::string_view fault) {
  if (fault == "kill" || fault == "pause") return {};
  return fault == "one-way" ? "partition" : fault == "delay" ? "slow" : fault;
}

std::string maelstrom_scenario(const MaelstromTest& test) {
  const bool constant = test.latency_shape == "constant" && test.latency_ms > 0;
  std::string program, hosts;
  for (const std::string& word : test.program) program += (program.empty() ? "" : ", ") + quoted(word);
  for (std::uint32_t i = 0; i < test.nodes; i++) hosts += fmt::format("{}host-{}", hosts.empty() ? "" : ", ", i);
  std::string naming = fmt::format("first: {}", test.first), names;
  for (const std::string& name : test.names) names += (names.empty() ? "" : ", ") + quoted(name);
  if (!names.empty()) naming = fmt::format("names: [{}]", names);

  std::string out = fmt::format("title: {}\nseed: {}\n", quoted(test.workload + " with " + test.program[0]), test.seed);
  out += fmt::format("platform: {{ star: {{ hosts: {}, latency: {} }} }}\nagents:\n", test.nodes + 1,
                     constant ? duration(test.latency_ms * 0.5e-3) : "50us");
  out += fmt::format(
      "  - {{ group: n, count: {}, program: [{}], speaks: maelstrom, hosts: [{}], "
      "maelstrom: {{ {}, disk: {} }} }}\n",
      test.nodes, program, hosts, naming, test.disk);

  out += fmt::format(
      "  - group: c\n    count: {}\n    stack: [maelstrom_client]\n    hosts: [{}]\n    maelstrom_client: {{ workload: "
      "{}, {}, rate: {}, start: {}, time_limit: {}, timeout: {}, calm: {}, topology: {}, keys: {}, operations_most: "
      "{}, "
      "writes_per_key: {} }}\n",
      test.clients, hosts, test.workload, naming, test.rate, duration(start_s(test)), duration(test.time_limit_s),
      duration(timeout_s(test)), duration(kCalm_s), test.topology, test.keys, test.operations_most,
      test.writes_per_key);

  for (const auto& [service, what] :
       {std::pair("lin-kv", "maelstrom_kv: { consistency: linearizable }"),
        std::pair("seq-kv", "maelstrom_kv: { consistency: sequential }"),
        std::pair("lww-kv", "maelstrom_kv: { consistency: last_write_wins }"), std::pair("lin-tso", "")}) {
    const std::string stack = *what ? "maelstrom_kv" : "maelstrom_tso";
    out += fmt::format("  - {{ group: {}, count: 1, stack: [{}], hosts: [host-{}]{}{} }}\n", service, stack, test.nodes,
                       *what ? ", " : "", what);
  }

  const std::string faults = links(test) + Nemesis(test).lines();
  if (!faults.empty()) {
    // The faults are generated, and nodes that never talk to each other are a sound way to survive them.
    out += "faults:\n" + faults;
    out +=
        "expect: { warnings: [optional fault_after_work, optional idle_behaviour, optional idle_link_fault, "
        "optional incomplete_work] }\n";
  }

  // A promised check needs no case, but Maelstrom's verdict `unknown` is a failure.
  out += "promised_checks: false\n";
  out += fmt::format("heal_at: {}\nstop_at: {}\nchecks: {}\n", duration(start_s(test) + test.time_limit_s),
                     duration(kSetup_s + start_s(test) + test.time_limit_s + kCalm_s + kLastReads_s +
                              (1 + nodes_per_client(test)) * timeout_s(test)),
                     checks(test));
  return out;
}

}  // namespace conclave
