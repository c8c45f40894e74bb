// The options of chained HotStuff, and the defaults that follow from the deployment.

#include "protocols/consensus/hotstuff/options.hpp"

#include <algorithm>

#include "protocols/consensus/capped_timeout.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/hotstuff/messages.hpp"
#include "protocols/consensus/hotstuff/replica.hpp"
#include "protocols/consensus/leaders.hpp"

namespace conclave {

const ParamTable& HotStuffOptions::params() {
  using Options = HotStuffOptions;
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  static const auto table = with_common_params(
      Params<Options>()
          .add("f", &Options::f, std::string(kResilienceMeaning))
          .add("timeout", &Options::timeout,
               "time in which a view must produce a certificate; grows by `backoff` with each failed view. The default "
               "follows the network and the load, and the run's `scenario.yaml` records it",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("timeout_max", &Options::timeout_max,
               "upper limit of the timeout. If not set, at least 4 times `timeout`", {.least = kLeast})
          .derived()
          .may_differ()
          .add("resend", &Options::resend,
               "time in a view after which a replica repeats its vote and asks for the next proposal. If not set, half "
               "of `timeout`, or 1.5 views under an open loop; a value above `timeout_max` turns retransmission off",
               {.least = kLeast})
          .may_differ()
          .add("reign", &Options::reign,
               "number of consecutive views per leader; at least 4 are needed to commit if a replica is silent",
               {.least = 1})
          .add("leaders", &Options::leaders,
               "ranks of the successive leaders, repeated cyclically, for example `[0, 0, 1]`. By default all replicas "
               "lead in turn, or in proportion to their `stake`")
          .add("first_leader", &Options::first_leader,
               "rank of the first leader; the others follow in turn. By default 0")
          .only_if("leaders is not given")
          .add("batch", &Options::batch, "maximum number of requests in a block", {.least = 1})
          .derived()
          .add("batch_bytes", &Options::batch_bytes,
               "maximum size of the requests in a block with `proposals: full`; a larger request is proposed alone. "
               "The default follows the network and the load, and the run's `scenario.yaml` records it",
               {.least = ByteCount{1}})
          .derived()
          .may_differ()
          .only_if("proposals is full and batch exceeds 1")
          .add("adapt_batches", &Options::adapt_batches, kAdaptBatchesMeaning)
          .derived()
          .may_differ()
          .only_if("proposals is full and batch exceeds 1")
          .add("certificates", &Options::certificates,
               "form of a certificate: one combined signature, or a list with one signature per voter")
          .add("history", &Options::history,
               "number of committed blocks kept for replicas that have fallen behind; one that lacks more gets a "
               "snapshot of the state")
          .add("proposals", &Options::proposals,
               "whether a proposal carries its requests or only their digests; `digests` needs clients that ask all "
               "replicas"));
  return table;
}

void HotStuff::check(const Options& options, const Deployment& deployment, const Value& written,
                     Diagnostics& diagnostics) {
  check_resilience(options.f, deployment, written, diagnostics);
  check_leaders(options.leaders, deployment, written, diagnostics);
  check_first_leader(options.first_leader, deployment, written, diagnostics);
  options.context.check(deployment, diagnostics);
}

void HotStuff::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  if (!options.adapt_batches && !derivation.given("batch_bytes")) options.adapt_batches = true;
  const std::uint32_t n = deployment.group.agents.count;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const ClientLoad load = load_for_timers(deployment, derivation);
  derive_request_limit("batch", options.batch, deployment, derivation);

  const std::uint32_t voters = deployment.group.stake ? n : n - options.f.value_or(most_faulty(n));  // an upper bound
  const std::uint64_t signatures = options.certificates == ProofForm::list ? voters : 1;
  const std::uint64_t certificate_bytes = 150 + n / 8 + signatures * sizeof(Signature);
  const auto proposal = [&](MessageEstimate block, const PathEstimate& path) {
    if (options.proposals == ProposalForm::digests) block.bytes = block.signatures * sizeof(Digest);
    block.bytes += 2 * certificate_bytes;  // after a timeout a proposal carries two certificates
    block.signatures += 2 * signatures;
    return load.proposing(path, block);
  };
  const Duration syncs = repeated(peers.senders.sync, 2);  // one for the first proposal, and one for the votes
  const Duration voting = peers.fan_in({.bytes = 120, .signatures = 1}) + syncs;

  // Under an open loop only the first view of a reign begins in slow start, so the others determine the batches.
  PathEstimate warm = peers;
  if (load.open_loop && options.reign > 1) warm.initial_window = 0;
  const auto first_view = [&](MessageEstimate batch) { return proposal(batch, peers) + voting; };
  ViewBatches batches(load, options.batch, options.batch_bytes,
                      [&](MessageEstimate batch) { return proposal(batch, warm) + voting; });

  // A view starts when the request arrives, or while the timeouts of the view before are still being processed.
  const Duration timeouts = without_latency(peers).all_to_all({.bytes = 2 * certificate_bytes, .signatures = 2});
  const Duration start = std::max(load.request_broadcast + load.burst, timeouts);
  batches.allow_for_slow_start(options.timeout, start);
  const Duration least = proposal(load.batch(options.batch, options.batch_bytes), peers) + std::max(voting, start);
  const Duration needed = with_derived_batch(least, load, options.batch_bytes);

  const Duration slow_start = proposal(batches.least(), peers) - proposal(batches.least(), warm);
  derivation.at_least("timeout", options.timeout, batches.leader_timeout(start) + repeated(slow_start, 2), needed,
                      "in less time a leader cannot send its proposal and collect the votes");
  derive_timeout_max(options.timeout_max, options.timeout, derivation);
  derivation.at_least("timeout_max", options.timeout_max, {}, needed,
                      "in less time a leader cannot send its proposal and collect the votes");
  derive_resend(options.resend, options.timeout, first_view(batches.usual()), load, peers);
  note_capped_timeout(options.backoff, options.timeout_max, derivation);

  const Duration timeout = std::min(options.timeout, options.timeout_max);
  const Duration view_max =
      derivation.given("timeout") || derivation.given("timeout_max") ? longest_view(timeout, start) : timeout;
  batches.derive_batch_bytes(options.batch_bytes, peers, timeout / 4, Options().timeout / 4, view_max, derivation);
}

}  // namespace conclave
