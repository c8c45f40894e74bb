// The options of Simplex, the defaults that follow from the deployment, and its entry in the catalog.

#include "protocols/consensus/simplex/options.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/capped_timeout.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/simplex/messages.hpp"
#include "protocols/consensus/simplex/replica.hpp"

namespace conclave {

const ParamTable& SimplexOptions::params() {
  using Options = SimplexOptions;
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  static const auto table = with_common_params(
      Params<Options>()
          .add("timeout", &Options::timeout,
               "time after which a replica nullifies its view, 3 delta in the paper; grows by `backoff` if the view "
               "then turns out to have been slow. The default follows the network and the load, and the run's "
               "`scenario.yaml` records it",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("timeout_max", &Options::timeout_max,
               "upper limit of the timeout. If not set, at least 4 times `timeout`", {.least = kLeast})
          .derived()
          .may_differ()
          .add("resend", &Options::resend,
               "time in a view after which a replica repeats its votes and asks peers for what it lacks. If not set, "
               "half of `timeout`, or 1.5 views under an open loop",
               {.least = kLeast})
          .may_differ()
          .add("leaders", &Options::leaders,
               "ranks of the leaders of views 1, 2 and so on, repeated cyclically. By default all replicas lead in "
               "turn, or in proportion to their `stake`")
          .add("first_leader", &Options::first_leader,
               "rank of the first leader; the others follow in turn. By default 0")
          .only_if("leaders is not given")
          .add("batch", &Options::batch, "maximum number of requests in a block", {.least = 1})
          .derived()
          .add("batch_bytes", &Options::batch_bytes,
               "maximum size of the requests in a block; a larger request is proposed alone. The default follows the "
               "network and the load, and the run's `scenario.yaml` records it",
               {.least = ByteCount{1}})
          .derived()
          .may_differ()
          .only_if("batch exceeds 1")
          .add("adapt_batches", &Options::adapt_batches, kAdaptBatchesMeaning)
          .derived()
          .may_differ()
          .only_if("batch exceeds 1")
          .add("certificates", &Options::certificates,
               "form of a certificate: one combined signature, or a list with one signature per voter. Every replica "
               "forwards each certificate, so lists make the bytes of a view cubic in the number of replicas")
          .add("history", &Options::history,
               "number of finalized blocks kept for replicas that have fallen behind; one that lacks more gets a "
               "snapshot of the state"));
  return table;
}

void Simplex::check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
  check_leaders(options.leaders, deployment, written, diagnostics);
  check_first_leader(options.first_leader, deployment, written, diagnostics);
  options.context.check(deployment, diagnostics);
}

/// With weights, a quorum can need nearly all replicas.
MessageEstimate Simplex::certificate_estimate(const Options& options, const Stake& stake) {
  const std::uint64_t replicas = stake.members(), voters = stake.weighted() ? replicas : stake.quorum();
  const std::uint64_t signatures = options.certificates == ProofForm::list ? voters : 1;
  return {.bytes = kVoteBytes + replicas / 8 + (signatures - 1) * sizeof(Signature), .signatures = signatures};
}

void Simplex::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  constexpr std::string_view kReason = "in less time a leader cannot send its proposal and have it notarized";
  if (!options.adapt_batches && !derivation.given("batch_bytes")) options.adapt_batches = true;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const ClientLoad load = load_for_timers(deployment, derivation);
  derive_request_limit("batch", options.batch, deployment, derivation);

  const MessageEstimate certificate = certificate_estimate(options, Stake(deployment.group));
  const MessageEstimate vote{.bytes = kVoteBytes, .signatures = 1};
  // A view shares links and processors with the finalize votes and both certificates of the view before it.
  const PathEstimate local = without_latency(peers);
  const Duration overlap = local.all_to_all(vote) + repeated(local.all_to_all({.bytes = certificate.bytes}), 2);
  const auto view = [&](MessageEstimate block) {
    block.bytes += 2 * certificate.bytes;
    block.signatures += certificate.signatures;
    return overlap + load.proposing(peers, block) + peers.all_to_all(vote) + repeated(peers.senders.sync, 2);
  };
  ViewBatches batches(load, options.batch, options.batch_bytes, view);

  // The leader can be the last to receive the request, or the certificate that begins the view.
  const Duration start = std::max(load.request_broadcast + load.burst, peers.message(certificate));
  batches.allow_for_slow_start(options.timeout, start);
  const Duration needed =
      with_derived_batch(view(load.batch(options.batch, options.batch_bytes)), load, options.batch_bytes);

  derivation.at_least("timeout", options.timeout, batches.leader_timeout(start), needed, kReason);
  derive_timeout_max(options.timeout_max, options.timeout, derivation);
  derivation.at_least("timeout_max", options.timeout_max, {}, needed, kReason);
  derive_resend(options.resend, options.timeout, batches.usual_view(), load, peers);
  note_capped_timeout(options.backoff, options.timeout_max, derivation);

  const Duration timeout = std::min(options.timeout, options.timeout_max);
  const Duration view_max =
      derivation.given("timeout") || derivation.given("timeout_max") ? longest_view(timeout, start) : timeout;
  batches.derive_batch_bytes(options.batch_bytes, peers, timeout / 4, Options().timeout / 4, view_max, derivation);
}

namespace {

class SimplexOrder final : public LeaderOrder {
 public:
  SimplexOrder(SimplexOptions options, const Group& group)
      : options_(std::move(options)), stake_(group), replicas_(group.agents) {}
  AgentId leader(std::uint64_t view, std::uint64_t) const override {
    return replicas_[options_.leader(std::max<std::uint64_t>(view, 1), stake_)];
  }

 private:
  const SimplexOptions options_;
  const Stake stake_;
  const AgentRange replicas_;
};

constexpr SizeOption kSimplexSizeOptions[] = {{SimplexProposal::kName, "batch_bytes"},
                                              {SimplexNotarization::kName, "certificates", "combined"},
                                              {SimplexFinalization::kName, "certificates", "combined"},
                                              {SimplexNullification::kName, "certificates", "combined"},
                                              {StateChunk::kName, "state"}};

Duration time_of_nullified_views(const Value& resolved, std::uint64_t views) {
  const auto options = resolved_options<SimplexOptions>(resolved);
  return sum_of_grown_timeouts(options.timeout, options.backoff, views, options.timeout_max);
}

const bool registered =
    ProtocolCatalog::add<Simplex>({.name = "simplex",
                                   .family = "consensus",
                                   .summary = "Simplex: a new leader for every block (2023)",
                                   .persists = true,
                                   .traits = {.reads = "crypto",
                                              .replica = {.quorum = QuorumRule::two_thirds,
                                                          .leader_timeout = "timeout",
                                                          .rotates_leader = true,
                                                          .orders_reads = true,
                                                          .counts_stake = true},
                                              .idle_when_silent = true,
                                              .retry_timer = {"resend", Simplex::kResendTimer},
                                              .size_options = kSimplexSizeOptions,
                                              .instance = {.own_checks = "nullification"},
                                              .known_peers = true}}) &&
    declare_promises("simplex", {.checks = "agreement, validity, integrity, total_order, certificates, belief, "
                                           "durability, accountability, nullification",
                                 .failed_views = time_of_nullified_views}) &&
    declare_timers("simplex", {{Simplex::kViewTimer, "timeout"},
                               {Simplex::kResendTimer, "resend"},
                               {Simplex::kFetchTimer, "fetch"},
                               {Simplex::kTransferTimer, "state_transfer"},
                               {Simplex::kParentTimer, "awaited_parent"},
                               {Simplex::kReconnectionTimer, "reconnection"}});
const bool simplex_leader_order = declare_weighted_leader_order(
    "simplex", [](const Value& written, const Group& group) -> std::unique_ptr<const LeaderOrder> {
      return std::make_unique<SimplexOrder>(resolved_options<SimplexOptions>(written), group);
    });

}  // namespace
}  // namespace conclave
