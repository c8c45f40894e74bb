// CBBA, the consensus-based bundle algorithm: Choi, Brunet, How, "Consensus-Based Decentralized Auctions for Robust
// Task Allocation", IEEE Transactions on Robotics 25, 2009. Tasks are auctioned without an auctioneer.
//
//   round:   build the bundle   bid for the most valuable tasks for which the bid beats the best known one
//            send the table     each task's winning bid and winner, and the time of the latest news of each agent
//            merge the tables   keep, copy or reset each entry, by fixed cases (bundle_consensus.hpp); an agent that is
//                               outbid for a task gives it up, and all tasks that it took after it
//
// Without message loss, no two agents have the same task after at most N_min * D rounds, where N_min tasks can be taken
// and D is the diameter of the graph. The bundles are then worth at least half of the optimum. Such a round lasts as
// long as a table travels. If tables are sent more often, several of the agent's rounds count as one.
//
// A task's worth to an agent is its value less the agent's cost. With `travel` it also depends on the other tasks of
// the bundle, because a task that is reached later is worth less (words/auction/bundle_worth.hpp). A task is inserted
// where it adds most to the route. The paper's guarantees require that a task never adds more to a larger bundle. On a
// tour it can, so an agent bids no more than for the previous task. The agents then still agree, but the worth of their
// plan has no known bound (Johnson, Choi, How, "Allowing Non-Submodular Score Functions in Distributed Task
// Allocation", CDC 2012).
//
// static.cpp agrees once on a fixed set of tasks. continuous.cpp serves a workload and reallocates tasks.
//
// Both share the graph (graph.hpp), the bundle builder (builder.hpp), the consensus rules and the queue of work
// (work.hpp). options.cpp derives the timers, and horizon.hpp the default of `half_life`.

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/auction/cbba/agents.hpp"
#include "protocols/auction/cbba/places.hpp"
#include "protocols/auction/cbba/work.hpp"

namespace conclave {
namespace {

class Cbba final : public Protocol {
 public:
  using Options = CbbaOptions;

  Cbba(const Options& options, const Deployment& deployment)
      : agent_(options.continuous(deployment) ? make_continuous_cbba(options, deployment)
                                              : make_static_cbba(options, deployment)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    CbbaOptions::check(options, deployment, written, diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    CbbaOptions::derive(options, deployment, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override { agent_->step(view, input, out); }

 private:
  std::unique_ptr<Protocol> agent_;
};

/// CBBA knows its listed tasks from the start.
Duration time_of_listed_tasks(const Value&, std::uint32_t) {
  return {};
}

constexpr Assumption kCbbaAssumptions[] = {{.condition = Assumed::connected_group,
                                            .reason = "each side then allocates the same tasks",
                                            .remedy = "`quorum: true` lets only a majority agree",
                                            .applies_if = "quorum is not true"},
                                           {.condition = Assumed::connected_majority, .applies_if = "quorum is true"},
                                           {.condition = Assumed::honest_members, .reason = "bids are not verified"}};

const bool registered =
    protocols_with_places().emplace("cbba", add_cbba_places).second &&
    ProtocolCatalog::add<Cbba>({.name = "cbba",
                                .family = "auction",
                                .summary = "agents share out tasks without an auctioneer",
                                .uses_host = true,
                                .traits = {.reads = "overlay, workload",
                                           .links = LinkAssumption::timely,
                                           .links_if = "reallocate is not true and workload is not given",
                                           .serves = "bundle_tasks",
                                           .stack = {.suspects_after = "silence"},
                                           .idle_when_silent = true,
                                           .instance = {.joins = "nothing",
                                                        .own_checks = "auction_holders, cbba_bundles",
                                                        .only_own_checks = true},
                                           .known_peers = true,
                                           .finite_work = true,
                                           .assumptions = kCbbaAssumptions}}) &&
    declare_promises("cbba", {.checks = "auction_holders, cbba_bundles",
                              .timers = "round, heartbeat",
                              .creates_work_until = time_of_listed_tasks}) &&
    declare_timers("cbba",
                   {{CbbaTimer::kRound, "round"}, {CbbaTimer::kArrival, "journey"}, {CbbaTimer::kLinkFree, "link"}});

}  // namespace
}  // namespace conclave
