// Rows for each protocol under loss, reordering and 10% faulty agents. Each case is a whole `conclave run` of a
// scenario in scenarios/attacked/.
//
// Raft and CBBA do not tolerate Byzantine agents, so theirs only stop. A behaviour may find nothing to do:
// `at_most_once` has no acknowledgements to withhold, and a bidder with `no_show` may never win. CBBA has fewer
// agents, because its cost grows too fast for 1,000. Mysticeti and SWIM have their rows in lasting.cpp.

#include <fmt/format.h>

#include <limits>
#include <utility>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"

namespace conclave::bench {

namespace {

Row attacked_row(const std::string& title, const std::string& scenario, const std::vector<std::string>& settings,
                 double aim_ms) {
  return {.title = title,
          .counts = "messages",
          .cases = {{"conclave", [=] { return messages_of_run("attacked/" + scenario, settings); }}},
          .targets = {within_milliseconds(aim_ms)},
          .repeats = 3};
}

/// The table of the performance page reads the name and the number of agents from the title.
Row protocol_row(std::string_view name, const std::string& scenario, std::string_view group,
                 std::vector<std::string> settings = {}, int agents = 1000) {
  settings.push_back(fmt::format("agents.{}.count={}", group, agents));
  return attacked_row(fmt::format("attacked/{}: {} agents", name, agents), scenario, settings, kNoAim);
}

Row replicas_row(std::string_view name, int agents = 1000) {
  return protocol_row(name, "consensus", "replica", {fmt::format("agents.replica.stack=[{}]", name)}, agents);
}

/// Some seeds cost many times as much as others, so the row has further cases, whose work differs from the first's.
Row replicas_row_with_seeds(std::string_view name) {
  constexpr int kSeeds = 8;
  Row row = replicas_row(name);
  row.alike = std::numeric_limits<double>::infinity();
  for (int seed = 2; seed <= kSeeds; seed++) {
    const std::vector settings{fmt::format("agents.replica.stack=[{}]", name), fmt::format("seed={}", seed)};
    Case further = protocol_row(name, "consensus", "replica", settings).cases.front();
    further.name = fmt::format("seed {}", seed);
    row.cases.push_back(std::move(further));
  }
  return row;
}

Row mechanism_row(std::string_view name, std::string_view further_options = "") {
  return protocol_row(name, "auction", "bidder",
                      {fmt::format("agents.auctioneer.auctioneer={{ mechanism: {}{} }}", name, further_options)});
}

Row peers_row(std::string_view name, const std::string& scenario, std::string_view stack) {
  return protocol_row(name, scenario, "peer", {fmt::format("agents.peer.stack=[{}]", stack)});
}

}  // namespace

std::vector<Row> attacked_rows() {
  std::vector<Row> rows{
      attacked_row("primaries/equivocating: the first 10 of 100 PBFT replicas", "equivocating_primaries", {}, 1750),
      attacked_row("primaries/silent: the first 20 of 200 PBFT replicas", "silent_primaries", {}, 3000)};
  rows.push_back(replicas_row("pbft"));
  rows.push_back(replicas_row_with_seeds("hotstuff"));
  for (const char* name : {"tendermint", "simplex"}) rows.push_back(replicas_row(name));
  for (const char* name : {"raft", "bracha"}) rows.push_back(protocol_row(name, name, "replica"));

  for (const char* name : {"contract_net", "confirmed_contract_net", "first_price", "second_price"})
    rows.push_back(mechanism_row(name));
  for (const char* name : {"first_score", "second_score"})
    rows.push_back(mechanism_row(name, ", scoring: quasi_linear"));
  for (const char* name : {"vcg", "bertsekas"}) rows.push_back(mechanism_row(name, ", lot: 5"));
  rows.push_back(protocol_row("cbba", "cbba", "robot", {}, 300));

  rows.push_back(protocol_row("hierarchy_member", "hierarchy", "member"));

  for (const char* name : {"at_most_once", "at_least_once", "exactly_once"})
    rows.push_back(peers_row(name, "unicasts", fmt::format("{}, traffic", name)));
  for (const char* name : {"fifo", "per_key", "dag", "causal", "conversations"})
    rows.push_back(peers_row(name, "unicasts", fmt::format("exactly_once, {}, traffic", name)));
  for (const char* name : {"sequencer", "atomic_broadcast"})
    rows.push_back(peers_row(name, "broadcasts", fmt::format("exactly_once, {}, traffic", name)));

  for (const char* name : {"flood", "forward_once", "push", "pull", "push_pull", "rumour", "gossipsub"})
    rows.push_back(peers_row(name, "gossip", fmt::format("{}, gossip_peer", name)));
  return rows;
}

}  // namespace conclave::bench
