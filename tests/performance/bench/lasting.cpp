// Rows for each family under a lasting load with real payloads. Each is a whole `conclave run` of a scenario in
// scenarios/lasting/. Most have five regions, processing costs, loss, reordering and 10% faulty agents.
//
// Protocols that vote all to all get a shorter load, because each slot takes 2n² messages.

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <vector>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"

namespace conclave::bench {

namespace {

/// The table of the performance page reads the name and the number of agents from the title.
Row lasting_row(std::string_view name, const std::string& scenario, const std::vector<std::string>& settings = {},
                int agents = 1000) {
  return {.title = fmt::format("lasting/{}: {} agents", name, agents),
          .counts = "messages",
          .cases = {{"conclave", [=] { return messages_of_run("lasting/" + scenario, settings); }}},
          .targets = {within_milliseconds(kNoAim)},
          .repeats = 3};
}

Row lasting_replicas_row(std::string_view name, int load_s, int replicas = 1000) {
  return lasting_row(name, "consensus",
                     {fmt::format("agents.replica.stack=[{}]", name), fmt::format("agents.replica.count={}", replicas),
                      fmt::format("agents.client.workload.duration={}s", load_s)},
                     replicas);
}

Row lasting_order_row(std::string_view name, const std::string& scenario) {
  return lasting_row(name, scenario, {fmt::format("agents.peer.stack=[exactly_once, {}, traffic]", name)});
}

Row lasting_mechanism_row(std::string_view name) {
  return lasting_row(name, "auction", {fmt::format("agents.seller.auctioneer.mechanism={}", name)});
}

}  // namespace

std::vector<Row> lasting_rows() {
  return {
      lasting_replicas_row("pbft", 4),
      lasting_replicas_row("hotstuff", 30),
      lasting_replicas_row("tendermint", 6),
      lasting_replicas_row("simplex", 3),
      lasting_replicas_row("mysticeti", 8, 200),
      lasting_row("raft", "raft"),
      lasting_row("pbft_view_change", "crashed_primary", {}, 300),

      lasting_mechanism_row("contract_net"),
      lasting_mechanism_row("vcg"),
      lasting_row("cbba", "cbba"),
      lasting_row("hierarchy_member", "hierarchy"),
      lasting_row("batch_cluster", "batch"),
      lasting_row("pipeline", "pipeline"),

      lasting_order_row("fifo", "unicasts"),
      lasting_row("fifo_256kB", "unicasts", {"agents.peer.workload.payload=256kB", "agents.peer.workload.rate=100/s"}),
      lasting_order_row("causal", "unicasts"),
      lasting_order_row("sequencer", "broadcasts"),
      lasting_order_row("atomic_broadcast", "broadcasts"),

      lasting_row("gossipsub", "gossip"),
      lasting_row("push_pull", "gossip", {"agents.peer.stack=[push_pull, gossip_peer]"}),
      lasting_row("swim", "swim")};
}

}  // namespace conclave::bench
