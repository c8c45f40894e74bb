// CBBA, the consensus-based bundle algorithm: Choi, Brunet, How, "Consensus-Based Decentralized Auctions for Robust
// Task Allocation", IEEE Transactions on Robotics 25, 2009. Tasks are auctioned without an auctioneer.
//
//   round:   build the bundle     bid for the tasks that are worth most, where its bid beats the best that it knows of
//            tell the neighbours  the table: winning bid and winner of each task, and how fresh its word of each agent
//            take in theirs       keep, copy or forget, by a fixed table of cases (bundle_consensus.hpp); who is outbid
//                                 for a task gives it up, and all that it took after it
//
// On a network that loses nothing, after at most N_min * D rounds (N_min tasks that can be taken, D the diameter of the
// graph) no two have the same task, and the bundles are worth at least half of the optimum. A round is then as long as
// a table travels: where that is longer than the time between two of them, several of these count as one.
//
// What a task is worth to an agent is its value less what it costs this agent. With `travel` it also hangs on the
// others of the bundle, for the agent has to get there, and late is worth less (words/auction/bundle_worth.hpp). A task
// is inserted where it adds most to the route. The paper's promises ask that a task never adds more to a larger bundle.
// Where it can, on a tour, an agent bids no more than for the task before: then the agents agree all the same, but on
// how good a plan nobody knows (Johnson, Choi, How, "Allowing Non-Submodular Score Functions in Distributed Task
// Allocation", CDC 2012).
//
// static.cpp agrees once on a fixed set of tasks. continuous.cpp serves a workload and reallocates tasks.

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "protocols/auction/cbba/agents.hpp"
#include "protocols/auction/cbba/places.hpp"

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
                              .creates_work_until = time_of_listed_tasks});

}  // namespace
}  // namespace conclave
