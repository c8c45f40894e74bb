// Rows for a small group under steady load: the cost of a message against that in dense voting, and the memory of a run
// that is ten times as long. Each case is a whole `conclave run`.

#include <fmt/format.h>

#include <limits>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"

namespace conclave::bench {

namespace {

using Changes = std::vector<std::string>;

Case steady_case(std::string name, const std::string& scenario, const Changes& changes) {
  return {std::move(name), [=] { return messages_of_run(scenario, changes); }};
}

Row steady_row(std::string_view title, std::vector<Case> cases, std::vector<Target> targets, int repeats) {
  return {.title = fmt::format("steady/{}", title),
          .counts = "messages",
          .cases = std::move(cases),
          .targets = std::move(targets),
          .repeats = repeats,
          .alike = std::numeric_limits<double>::infinity()};
}

/// Dense voting is one PBFT decision among 1,000 replicas without processing costs.
Row message_cost_row(std::string_view title, const std::string& scenario, const Changes& changes) {
  Target per_message = times_the_time(1, kNoAim);
  per_message.unit = "× per message";
  const Changes no_costs{"crypto.sign=0s", "crypto.verify=0s", "agents.replica.handling=0s",
                         "agents.replica.count=1000", "platform.star.hosts=1001"};
  return steady_row(title, {steady_case("conclave", scenario, changes), steady_case("dense voting", "costs", no_costs)},
                    {per_message}, 3);
}

Row length_row(std::string_view title, const std::string& scenario, const Changes& both, Changes longer) {
  longer.insert(longer.end(), both.begin(), both.end());
  return steady_row(fmt::format("{} at ten times the length", title),
                    {steady_case("conclave", scenario, longer), steady_case("the usual length", scenario, both)},
                    {grows_at_most(1, 1.4, "× the memory", &Measurement::peak_mib)}, 1);
}

/// The backlog grows throughout the run, and must not make a message more expensive.
Row overload_row() {
  Target per_message = times_the_time(1, 1.5);
  per_message.unit = "× per message";
  return steady_row("overload: Raft under overload for 100 s",
                    {steady_case("conclave", "overload", {}),
                     steady_case("for 10 s", "overload", {"agents.client.workload.duration=10s"})},
                    {per_message}, 3);
}

}  // namespace

std::vector<Row> steady_rows() {
  const Changes more_requests{"agents.client.workload.requests=200000", "stop_at=202s"};
  Row auction = message_cost_row("auction: 100 bidders, 10 tasks per second", "steady_auction", {});
  auction.targets.push_back(within_mebibytes(100));
  return {message_cost_row("pbft_ed25519: five replicas, 1000 requests per second", "steady_consensus",
                           {"crypto.signatures=ed25519"}),
          message_cost_row("pbft_modelled: the same with modelled signatures", "steady_consensus", {}),
          auction,
          message_cost_row("delivery: `exactly_once, fifo` among 100 peers", "steady_delivery", {}),
          overload_row(),
          length_row("long_pbft: PBFT", "steady_consensus", {}, more_requests),
          length_row("long_raft: Raft", "steady_consensus", {"agents.replica.stack=[raft]"}, more_requests),
          length_row("long_auction: auctions", "steady_auction", {}, {"agents.auctioneer.workload.requests=10000"}),
          length_row("long_delivery: delivery", "steady_delivery", {}, {"agents.peer.workload.requests=10000"})};
}

}  // namespace conclave::bench
